package io.relais.plugins.history.duckdb;

import java.nio.file.Path;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Classifies DuckDB errors by their messages. An error of the operating system can appear in any
/// language, so the patterns match only DuckDB's own words, and an unknown error is not damage.
public final class Failures {
  private static final Pattern STOPPED =
      Pattern.compile(
          "FATAL|INTERNAL|Serialization Error|[Cc]orrupt|not a valid DuckDB|replaying WAL|Could not read enough bytes");

  /// Matches the errors for a part of the file that cannot be read. It matches only at the start,
  /// because the rest of an error message can quote text that a user wrote.
  private static final Pattern UNREADABLE =
      Pattern.compile(
          "^(Data Corruption Error|Serialization Error|IO Error: (Corrupt|Could not read))");

  /// Matches DuckDB's own words for bytes that it has read and found to be wrong.
  private static final Pattern PROOF =
      Pattern.compile(
          "Data Corruption Error|Corrupt (database|WAL) file|not a valid DuckDB|Serialization Error|Could not read enough bytes");

  /// Matches a file of a newer DuckDB, and the "previous fatal" error, which quotes an error that a
  /// mere query can have caused.
  private static final Pattern NO_PROOF = Pattern.compile("(?i)version|previous fatal");

  /// Matches the errors for a log whose contents cannot be decoded or applied, or whose header
  /// names another database. A log from another checkpoint of the same database is intact: one of
  /// the two files is an older copy, and the operator may still have the right one.
  private static final Pattern INVALID_LOG =
      Pattern.compile("^(INTERNAL|Catalog) Error|WAL does not match database");

  private Failures() {}

  /// Whether the database may have stopped working, so that it should be reopened.
  public static boolean mayHaveStopped(String problem) {
    return STOPPED.matcher(problem).find();
  }

  /// Whether a part of the file cannot be read. In that case, the rest of the database still works.
  public static boolean isUnreadableBlock(String problem) {
    return UNREADABLE.matcher(problem).find();
  }

  /// Whether a checkpoint was refused because a running query still needs older versions of rows.
  public static boolean isCheckpointBlocked(String problem) {
    return problem.startsWith("TransactionContext Error: Cannot CHECKPOINT");
  }

  /// Whether an error proves that the database files in a folder are damaged.
  public static boolean provesDamage(String problem, @Nullable Path folder) {
    String words = problem.replace(String.valueOf(folder), "");
    return PROOF.matcher(words).find() && !NO_PROOF.matcher(words).find();
  }

  /// Whether an error from opening a database proves that its write-ahead log is damaged.
  public static boolean provesDamagedLog(String problem, @Nullable Path folder) {
    return problem.contains("replaying WAL")
        && (provesDamage(problem, folder) || INVALID_LOG.matcher(problem).find());
  }
}
