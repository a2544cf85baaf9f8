package io.relais.plugins.sql;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.relais.runtime.Threads;
import io.relais.spi.Batch;
import io.relais.spi.Point;
import io.relais.spi.Sink;
import io.relais.spi.toolkit.Bisector;
import io.relais.spi.toolkit.Toolkit;
import java.io.IOException;
import java.net.URLEncoder;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Objects;
import java.util.Properties;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.postgresql.util.PSQLException;
import org.postgresql.util.ServerErrorMessage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Writes time series points to PostgreSQL. A large batch is split into parts, and each part is one
/// transaction.
///
/// The JDBC driver runs on a virtual thread, because on a platform thread an interrupt would not
/// abort a blocked socket read or write.
///
/// Owner: the thread that delivers data to this sink (`Follower`). The connection belongs to the
/// virtual thread.
public final class PostgresSink implements Sink {
  private static final Logger LOG = LoggerFactory.getLogger(PostgresSink.class);
  private static final int PART_BYTES = 2_000_000;

  private interface Transaction<T> {
    T run(Connection connection) throws SQLException;
  }

  private final PostgresSinkSettings destination;
  private final boolean isVerified;
  private final Bisector<Point> bisector = Bisector.ofPoints(PART_BYTES);
  private final ExecutorService driver =
      Executors.newSingleThreadExecutor(Threads.light().name("relais-postgresql").factory());
  private @Nullable Connection connection;

  /// @param isVerified whether the server must use TLS and have a certificate for the host
  public PostgresSink(PostgresSinkSettings destination, boolean isVerified) {
    this.isVerified = isVerified;
    this.destination = destination;
  }

  @Override
  public void write(Batch batch, Rejections rejections) throws IOException, InterruptedException {
    Bisector.writePoints(
        bisector, batch, part -> call(open -> insert(open, batch.measurement(), part)), rejections);
  }

  private Bisector.Outcome insert(Connection open, String measurement, List<Point> points)
      throws SQLException {
    PostgresTable table = PostgresTable.open(open, destination.schema(), measurement);
    try {
      return table.insert(points);
    } catch (SQLException e) {
      if (!concernsRow(e)) {
        throw e;
      }
      open.rollback();
      return new Bisector.Refused("PostgreSQL: " + e.getMessage(), Bisector.Fault.SOME_ITEMS);
    }
  }

  /// Whether an error was caused by a row: invalid data, a constraint, a view's check option, a
  /// limit, a trigger, or row-level security. A row-level security violation has the same SQLSTATE
  /// as a missing privilege, so it is recognized by the name of the PostgreSQL function that
  /// reported it.
  private static boolean concernsRow(SQLException e) {
    ServerErrorMessage serverError =
        e instanceof PSQLException known ? known.getServerErrorMessage() : null;
    return String.valueOf(e.getSQLState()).matches("(22|23|27|44|54|P0)...")
        || (serverError != null && "ExecWithCheckOptions".equals(serverError.getRoutine()));
  }

  public String check() throws IOException, InterruptedException {
    return call(this::describe);
  }

  private String describe(Connection open) throws SQLException {
    try (PreparedStatement query =
        open.prepareStatement("SELECT has_schema_privilege(?, 'CREATE')")) {
      query.setString(1, destination.schema());
      try (ResultSet result = query.executeQuery()) {
        if (!result.next() || !result.getBoolean(1)) {
          throw new SQLException(
              "'%s' may not create tables in the schema '%s'; grant CREATE on it"
                  .formatted(destination.username(), destination.schema()));
        }
      }
    }
    return "PostgreSQL %d%s lets '%s' create tables in the schema '%s'."
        .formatted(
            open.getMetaData().getDatabaseMajorVersion(),
            PostgresTable.timescaleSchema(open) == null ? "" : " with TimescaleDB",
            destination.username(),
            destination.schema());
  }

  private <T> T call(Transaction<T> transaction) throws IOException, InterruptedException {
    long timeoutMillis = destination.timeout().toMillis();
    Future<T> pending = driver.submit(() -> run(transaction));
    try {
      return pending.get(timeoutMillis, TimeUnit.MILLISECONDS);
    } catch (TimeoutException e) {
      throw new IOException(
          "%s did not respond within %d ms".formatted(destination.address(), timeoutMillis), e);
    } catch (ExecutionException e) {
      String reason = String.valueOf(Objects.requireNonNull(e.getCause()).getMessage());
      throw new IOException(destination.address() + ": " + Toolkit.oneLine(reason), e);
    } finally {
      pending.cancel(true);
    }
  }

  private <T> T run(Transaction<T> transaction) throws SQLException, IOException {
    if (connection == null) {
      connection = connect();
    }
    Connection open = connection;
    try (Statement statement = open.createStatement()) {
      open.setAutoCommit(false);
      // The server must time out too, or it would keep its locks after a network failure.
      statement.execute(
          "SET LOCAL statement_timeout = %1$s; SET LOCAL idle_in_transaction_session_timeout = %1$s"
              .formatted(destination.timeout().toMillis()));
      T result = transaction.run(open);
      open.commit();
      return result;
    } catch (SQLException | RuntimeException e) {
      disconnect();
      throw e;
    }
  }

  private Connection connect() throws SQLException, IOException {
    var properties = new Properties();
    properties.setProperty("user", destination.username());
    // These are set even if empty, so the driver takes no credentials from the home directory.
    properties.setProperty("password", destination.secret().read());
    properties.setProperty("sslcert", "");
    properties.setProperty("sslkey", "");
    properties.setProperty("gssEncMode", "disable");
    properties.setProperty("sslmode", isVerified ? "verify-full" : "prefer");
    if (destination.ca() != null) {
      properties.setProperty("sslrootcert", destination.ca().toString());
    } else if (isVerified) {
      properties.setProperty("sslfactory", "org.postgresql.ssl.DefaultJavaSSLFactory");
    }
    properties.setProperty("ApplicationName", "Relais");
    properties.setProperty("socketTimeout", String.valueOf(destination.timeout().toSeconds() + 5));
    properties.setProperty("maxResultBuffer", "1M");
    // Disable server-side prepared statements, because the table's columns change and connection
    // poolers do not support such statements.
    properties.setProperty("prepareThreshold", "0");
    // the error detail would contain whole rows
    properties.setProperty("logServerErrorDetail", "false");
    String url =
        "jdbc:postgresql://%s:%s/%s"
            .formatted(
                destination.host(),
                destination.port(),
                URLEncoder.encode(destination.database(), UTF_8));
    return PostgresDriver.connect(url, properties);
  }

  private void disconnect() {
    try {
      if (connection != null) {
        connection.close();
      }
    } catch (SQLException e) {
      LOG.debug("The connection to {} did not close properly", destination.address(), e);
    }
    connection = null;
  }

  @Override
  public void close() {
    if (!driver.isShutdown()) {
      driver.execute(this::disconnect);
      driver.shutdown();
    }
  }
}
