package io.relais.plugins.history.duckdb;

import java.nio.file.Path;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Classifies DuckDB errors by their messages.
public final class Failures {
  private static final Pattern DAMAGE =
      Pattern.compile(
          "FATAL|INTERNAL|Serialization Error|[Cc]orrupt|not a valid DuckDB|replaying WAL|Could not read enough bytes");

  /// The pattern is anchored, because a query's error message can quote text that the user wrote.
  private static final Pattern UNREADABLE =
      Pattern.compile(
          "^(Data Corruption Error|Serialization Error|IO Error: (Corrupt|Could not read))");

  /// Matches errors that are not caused by the files. This includes a "previous fatal" error, which
  /// a query can cause.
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

  /// Whether the cause lies in the environment and not in the database files, so that new files
  /// would not help.
  public static boolean isEnvironmental(String problem, @Nullable Path folder) {
    return ENVIRONMENTAL.matcher(problem.replace(String.valueOf(folder), "")).find();
  }
}
