package io.relais.plugins.sql;

import io.relais.runtime.Threads;
import io.relais.spi.Batch;
import io.relais.spi.Point;
import io.relais.spi.Sink;
import io.relais.spi.toolkit.Bisector;
import io.relais.spi.toolkit.Toolkit;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Writes time series points to an SQL server. A large batch is split into parts.
///
/// The JDBC driver runs on a virtual thread, because on a platform thread an interrupt would not
/// abort a blocked socket read or write.
///
/// Owner: the thread that delivers data to this sink (`Follower`). The connection belongs to the
/// virtual thread.
final class SqlSink implements Sink {
  private static final Logger LOG = LoggerFactory.getLogger(SqlSink.class);
  private static final int PART_BYTES = 2_000_000;

  /// The steps that differ between the kinds of server.
  interface Dialect {
    Connection connect() throws SQLException, IOException;

    /// Prepares the connection for one part of a batch, or for a check.
    void begin(Connection open) throws SQLException;

    SqlTable table(Connection open, String measurement) throws SQLException;

    /// Says that the user has the privileges that the sink needs.
    ///
    /// @throws SQLException if a privilege is missing
    String describe(Connection open) throws SQLException;
  }

  private interface Work<T> {
    T run(Connection connection) throws SQLException;
  }

  private final Dialect dialect;
  private final String product;
  private final String address;
  private final Duration timeout;
  private final Bisector<Point> bisector = Bisector.ofPoints(PART_BYTES);
  private final ExecutorService driver;
  private @Nullable Connection connection;

  /// @param product the name of the server in error messages
  SqlSink(String product, String address, Duration timeout, Dialect dialect) {
    this.dialect = dialect;
    this.product = product;
    this.address = address;
    this.timeout = timeout;
    driver =
        Executors.newSingleThreadExecutor(
            Threads.light().name("relais-" + product.toLowerCase(Locale.ROOT)).factory());
  }

  @Override
  public void write(Batch batch, Rejections rejections) throws IOException, InterruptedException {
    Bisector.writePoints(
        bisector, batch, part -> call(open -> insert(open, batch.measurement(), part)), rejections);
  }

  private Bisector.Outcome insert(Connection open, String measurement, List<Point> points)
      throws SQLException {
    SqlTable table = dialect.table(open, measurement);
    var writer = new TableWriter(table);
    try {
      return writer.insert(points);
    } catch (SQLException e) {
      if (!table.concernsRow(e)) {
        throw e;
      }
      if (!open.getAutoCommit()) {
        open.rollback();
      }
      return new Bisector.Refused(product + ": " + e.getMessage(), Bisector.Fault.SOME_ITEMS);
    }
  }

  public String check() throws IOException, InterruptedException {
    return call(dialect::describe);
  }

  private <T> T call(Work<T> work) throws IOException, InterruptedException {
    long timeoutMillis = timeout.toMillis();
    Future<T> pending = driver.submit(() -> run(work));
    try {
      return pending.get(timeoutMillis, TimeUnit.MILLISECONDS);
    } catch (TimeoutException e) {
      throw new IOException("%s did not respond within %d ms".formatted(address, timeoutMillis), e);
    } catch (ExecutionException e) {
      String reason = String.valueOf(Objects.requireNonNull(e.getCause()).getMessage());
      throw new IOException(address + ": " + Toolkit.oneLine(reason), e);
    } finally {
      pending.cancel(true);
    }
  }

  /// Repeats the work once if the server has closed an idle connection. A repeated batch adds no
  /// rows.
  private <T> T run(Work<T> work) throws SQLException, IOException {
    boolean isReused = connection != null;
    try {
      return runOnce(work);
    } catch (SQLException e) {
      boolean isConnectionLost = String.valueOf(e.getSQLState()).matches("08.*|57P0[15]");
      if (!isReused || !isConnectionLost || Thread.currentThread().isInterrupted()) {
        throw e;
      }
      return runOnce(work);
    }
  }

  private <T> T runOnce(Work<T> work) throws SQLException, IOException {
    if (connection == null) {
      connection = dialect.connect();
    }
    Connection open = connection;
    try {
      dialect.begin(open);
      T result = work.run(open);
      if (!open.getAutoCommit()) {
        open.commit();
      }
      return result;
    } catch (SQLException | RuntimeException e) {
      disconnect();
      throw e;
    }
  }

  private void disconnect() {
    try {
      if (connection != null) {
        connection.close();
      }
    } catch (SQLException e) {
      LOG.debug("The connection to {} did not close properly", address, e);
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
