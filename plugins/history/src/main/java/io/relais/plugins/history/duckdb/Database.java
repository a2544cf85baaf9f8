package io.relais.plugins.history.duckdb;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.duckdb.DuckDBAppender;
import org.duckdb.DuckDBConnection;
import org.duckdb.DuckDBDriver;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A connection to DuckDB. SQL statements can access only files in the allowed folders, and cannot
/// change settings.
///
/// Owner: one thread at a time. Any thread may call [#another] and [#cancel].
public final class Database implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Database.class);

  /// The format version of the DuckDB files. It is pinned because a newer library would otherwise
  /// write its own format, which earlier versions of Relais and other DuckDB clients cannot read.
  public static final String STORAGE_VERSION = "v2.0.0";

  /// The block size. Each column that is being written holds a block in memory, so the default of
  /// 256 KiB would allow too few columns.
  public static final int BLOCK_BYTES = 32 << 10;

  private static final Pattern UNPACKED = Pattern.compile("/.*/libduckdb_java\\d+\\.so$");

  public interface Work {
    void run() throws SQLException;
  }

  public interface RowReader {
    void read(ResultSet row) throws SQLException;
  }

  public interface ResultReader<T> {
    T read(ResultSet rows) throws SQLException;
  }

  /// The number of rows that [#delete] has removed since the owner last reset this field.
  public long deletedRows;

  private final DuckDBConnection connection;
  private volatile @Nullable Statement running;
  private volatile boolean isCancelled;

  private Database(Connection connection) {
    this.connection = (DuckDBConnection) connection;
  }

  /// @param file the database file, or null to keep everything in memory
  /// @param folders the folders that SQL statements may access
  public static Database open(@Nullable Path file, List<Path> folders, long memoryBytes)
      throws SQLException {
    return open(file, folders, memoryBytes, new Properties());
  }

  public static Database openToRead(Path file, long memoryBytes) throws SQLException {
    var options = new Properties();
    options.setProperty(DuckDBDriver.DUCKDB_READONLY_PROPERTY, "true");
    return open(file, List.of(), memoryBytes, options);
  }

  private static Database open(
      @Nullable Path file, List<Path> folders, long memoryBytes, Properties options)
      throws SQLException {
    options.setProperty("storage_compatibility_version", STORAGE_VERSION);
    options.setProperty("threads", "1"); // each statement runs on the thread of its caller
    // DuckDB 2.0 can deadlock with its own file I/O threads when an export is cancelled.
    options.setProperty("async_threads", "0");
    options.setProperty("memory_limit", memoryBytes + "B");
    options.setProperty("default_block_size", Integer.toString(BLOCK_BYTES));
    options.setProperty("temp_directory", file == null ? "" : file + ".tmp");
    if (file == null) {
      options.setProperty("checkpoint_threshold", "1000TB"); // `MemoryUse` picks a safe moment
    }
    options.setProperty("max_temp_directory_size", 4 * memoryBytes + "B");
    options.setProperty("autoinstall_known_extensions", "false");
    options.setProperty("autoload_known_extensions", "false");
    // Do not stream results. With streaming, the driver hides errors that occur after the start of
    // a statement.
    options.setProperty(DuckDBDriver.JDBC_STREAM_RESULTS, "false");
    options.setProperty(DuckDBDriver.JDBC_INSTANCE_CACHE, "false");
    Database database;
    try {
      database =
          new Database(
              new DuckDBDriver().connect("jdbc:duckdb:" + (file == null ? "" : file), options));
    } catch (LinkageError e) {
      throw new SQLException("DuckDB does not run on this machine: " + e.getCause(), e);
    } finally {
      deleteUnpackedLibrary();
    }
    try {
      database.run("SET GLOBAL TimeZone = 'UTC'");
      database.run(
          "SET allowed_directories = "
              + folders.stream().map(folder -> text(folder.toString())).toList());
      database.run("SET enable_external_access = false");
      database.run("SET lock_configuration = true");
      return database;
    } catch (SQLException e) {
      database.close();
      throw e;
    }
  }

  /// Deletes the driver's temporary copy of the native library. Unless Relais is started by its
  /// launcher, the driver unpacks 70 MB into the temporary folder, where they would remain if the
  /// process is killed. On Linux, a loaded library stays usable after its file is deleted.
  private static void deleteUnpackedLibrary() {
    try {
      for (String line : Files.readAllLines(Path.of("/proc/self/maps"))) {
        Matcher file = UNPACKED.matcher(line);
        if (file.find()) {
          Files.deleteIfExists(Path.of(file.group()));
        }
      }
    } catch (IOException e) {
      LOG.debug("Cannot look for a temporary copy of DuckDB: {}", e.toString());
    }
  }

  /// Opens another connection to the same database.
  public Database another() throws SQLException {
    return new Database(connection.duplicate());
  }

  /// Runs the work in a transaction. It uses an explicit BEGIN statement, because with
  /// `setAutoCommit(false)`, appenders would commit on their own.
  public void inTransaction(Work work) throws SQLException {
    run("BEGIN TRANSACTION");
    work.run(); // no ROLLBACK: after a failure, the caller closes the connection
    run("COMMIT");
  }

  public void run(String sql, Object... values) throws SQLException {
    execute(sql, values).close();
  }

  public void delete(String table, String condition) throws SQLException {
    try (Statement statement = execute("DELETE FROM " + table + " WHERE " + condition)) {
      deletedRows += statement.getLargeUpdateCount();
    }
  }

  public void each(String sql, RowReader reader, Object... values) throws SQLException {
    read(
        sql,
        rows -> {
          while (rows.next()) {
            reader.read(rows);
          }
          return true;
        },
        values);
  }

  public <T> T read(String sql, ResultReader<T> reader, Object... values) throws SQLException {
    try (Statement statement = execute(sql, values);
        ResultSet rows = statement.getResultSet()) {
      return reader.read(rows);
    }
  }

  /// Returns the first column of the first row as a number.
  ///
  /// @param defaultValue the value to return if there are no rows or the column is NULL
  public long number(String sql, long defaultValue) throws SQLException {
    return read(
        sql, rows -> rows.next() && rows.getObject(1) != null ? rows.getLong(1) : defaultValue);
  }

  /// Executes a statement. A statement without parameters is not prepared, because DuckDB would
  /// then plan it twice.
  private Statement execute(String sql, Object... values) throws SQLException {
    Statement statement =
        values.length == 0 ? connection.createStatement() : connection.prepareStatement(sql);
    running = statement;
    try {
      if (values.length == 0) {
        statement.execute(sql);
      } else {
        var prepared = (PreparedStatement) statement;
        for (int i = 0; i < values.length; i++) {
          prepared.setObject(i + 1, values[i]);
        }
        prepared.execute();
      }
      return statement;
    } catch (SQLException | RuntimeException e) {
      statement.close();
      throw e;
    }
  }

  /// @param table the name of a table in the `relais` schema
  public DuckDBAppender appender(String table) throws SQLException {
    return connection.createAppender("relais", table);
  }

  /// Cancels the running statement, if there is one.
  public void cancel() {
    isCancelled = true;
    Statement statement = running;
    try {
      if (statement != null) {
        statement.cancel();
      }
    } catch (SQLException e) {
      LOG.debug("A statement ended before it was cancelled: {}", e.getMessage());
    }
  }

  /// Whether [#cancel] was ever called.
  public boolean isCancelled() {
    return isCancelled;
  }

  @Override
  public void close() {
    try {
      connection.close();
    } catch (SQLException e) {
      LOG.warn("The history was not closed cleanly: {}", problem(e));
    }
  }

  /// Returns DuckDB's error message, without the copy of the statement and the stack trace.
  public static String problem(Exception e) {
    String message =
        String.valueOf(e.getMessage())
            .split("\n\n", 2)[0]
            .replaceFirst("(?s)^.*pending query result\\s+Error: ", "")
            .replace('\n', ' ');
    return message.substring(0, Math.min(500, message.length()));
  }

  public static String text(String value) {
    return "'" + value.replace("'", "''") + "'";
  }

  public static String name(String name) {
    return '"' + name.replace("\"", "\"\"") + '"';
  }

  public static String time(long millis) {
    return "make_timestamp_ns(" + TimeUnit.MILLISECONDS.toNanos(millis) + ")";
  }
}
