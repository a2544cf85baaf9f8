package io.relais.plugins.history.duckdb;

import java.nio.file.Path;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Classifies DuckDB errors by their messages.
public final class Failures {
  private static final Pattern DAMAGE =
      Pattern.compile(
          "FATAL|INTERNAL|Serialization Error|[Cc]orrupt|not a valid DuckDB|replaying WAL|Could not read enough bytes");

  /// Matches the errors for a part of the file that cannot be read. It matches only at the start,
  /// because the rest of an error message can quote text that a user wrote.
  private static final Pattern UNREADABLE =
      Pattern.compile(
          "^(Data Corruption Error|Serialization Error|IO Error: (Corrupt|Could not read))");

  /// Matches errors that do not indicate damaged database files, such as a full disk. This includes
  /// DuckDB's "previous fatal" error, because a mere query can cause it.
  private static final Pattern ENVIRONMENTAL =
      Pattern.compile(
          "(?i)no space|quota|memory|allocate|pin block|permission|read-only|too many open|too large|version|previous fatal");

  private Failures() {}

  /// Whether the database may have stopped working, so that it should be reopened.
  public static boolean mayBeDamage(String problem) {
    return DAMAGE.matcher(problem).find();
  }

  /// Whether a part of the file cannot be read. In that case, the rest of the database still works.
  public static boolean isUnreadableBlock(String problem) {
    return UNREADABLE.matcher(problem).find();
  }

  /// Whether a checkpoint was refused because a running query still needs older versions of rows.
  public static boolean isCheckpointBlocked(String problem) {
    return problem.startsWith("TransactionContext Error: Cannot CHECKPOINT");
  }

  /// Whether an error is caused by the environment, such as a full disk, and not by damaged
  /// database files. Replacing the files would then not help.
  public static boolean isEnvironmental(String problem, @Nullable Path folder) {
    return ENVIRONMENTAL.matcher(problem.replace(String.valueOf(folder), "")).find();
  }
}
