package io.relais.plugins.history.file;

import static java.util.Objects.requireNonNull;

import io.relais.plugins.history.duckdb.Database;
import io.relais.plugins.history.duckdb.Failures;
import io.relais.storage.DataDirectory;
import io.relais.storage.PrivateFiles;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.SQLException;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Opens a database whose write-ahead log is damaged, as can happen after a power failure. DuckDB
/// accepts a truncated log, but not a log with corrupt bytes. So this class keeps a copy of the
/// log, and truncates the original at the damage. Only if that does not help is the database opened
/// without the log.
///
/// Owner: the thread that opens the database. Limits: keeps at most [#HARMLESS_COPIES_MAX] copies
/// of logs whose damage lost no points.
final class LogRecovery {
  /// The name prefix of folders that hold a copy of a damaged write-ahead log, if committed points
  /// were lost because of the damage.
  static final String DAMAGED = "damaged-log-";

  /// The name prefix of folders that hold a copy of a damaged write-ahead log, if no points were
  /// lost. The broker still had the affected messages, so their points could be written again.
  private static final String RECOVERED = "recovered-log-";

  private static final Logger LOG = LoggerFactory.getLogger(LogRecovery.class);
  private static final int HARMLESS_COPIES_MAX = 3;

  /// Finds the position of the damage in DuckDB's error message. The position points to an entry's
  /// contents, which follow its size and checksum.
  private static final Pattern POSITION = Pattern.compile("entry at byte position (\\d{1,18})");

  private static final int ENTRY_HEAD_BYTES = 2 * Long.BYTES;

  interface Opening {
    Database open() throws SQLException;
  }

  /// @param copy the folder with the copy of the damaged log, or null if the log was intact
  record Opened(Database database, @Nullable Path copy) {}

  private LogRecovery() {}

  static Opened open(Opening opening, Path log, long nowMillis) throws IOException, SQLException {
    String problem;
    try {
      return new Opened(opening.open(), null);
    } catch (SQLException e) {
      requireDamageOfLog(e, log);
      problem = Database.problem(e);
    }
    Matcher position = POSITION.matcher(problem);
    long validBytes = position.find() ? Long.parseLong(position.group(1)) - ENTRY_HEAD_BYTES : 0;
    Path copy = keepCopy(log, RECOVERED + nowMillis);
    LOG.warn(
        "The write-ahead log of the history is damaged. Relais uses its first {} bytes, and keeps a copy in {}: {}",
        validBytes,
        copy,
        problem);
    cut(log, validBytes);
    try {
      return new Opened(opening.open(), copy);
    } catch (SQLException e) {
      requireDamageOfLog(e, log);
      LOG.error("The history is opened without its write-ahead log: {}", Database.problem(e));
    }
    cut(log, 0);
    return new Opened(opening.open(), copy);
  }

  private static void requireDamageOfLog(SQLException failure, Path log) throws SQLException {
    if (!Failures.provesDamagedLog(Database.problem(failure), log.getParent())) {
      throw failure;
    }
  }

  /// Renames the folder with the copy of a damaged write-ahead log, to show that committed points
  /// were lost.
  static void markAsLoss(Path copy) throws IOException {
    Files.move(
        copy, copy.resolveSibling(copy.getFileName().toString().replace(RECOVERED, DAMAGED)));
  }

  private static Path keepCopy(Path log, String name) throws IOException {
    Path folder = requireNonNull(log.getParent());
    List<Path> harmless = DamageRecords.list(folder, RECOVERED);
    for (Path old : harmless.subList(0, Math.max(0, harmless.size() - HARMLESS_COPIES_MAX + 1))) {
      DataDirectory.delete(old);
    }
    Path copy = Files.createTempDirectory(folder, name + "-");
    Files.copy(log, copy.resolve(log.getFileName()));
    PrivateFiles.syncAll(copy);
    PrivateFiles.sync(folder);
    return copy;
  }

  private static void cut(Path log, long bytes) throws IOException {
    try (FileChannel file = FileChannel.open(log, StandardOpenOption.WRITE)) {
      file.truncate(bytes);
      file.force(true);
    }
  }
}
