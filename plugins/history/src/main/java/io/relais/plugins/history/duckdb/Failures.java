package io.relais.plugins.history.duckdb;

import java.nio.file.Path;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Tells the failures of DuckDB apart by their messages.
public final class Failures {
  private static final Pattern DAMAGE =
      Pattern.compile(
          "FATAL|INTERNAL|Serialization Error|[Cc]orrupt|not a valid DuckDB|replaying WAL|Could not read enough bytes");

  /// Anchored, because the message of a query can quote what its author wrote.
  private static final Pattern UNREADABLE =
      Pattern.compile(
          "^(Data Corruption Error|Serialization Error|IO Error: (Corrupt|Could not read))");

  /// "Previous" errors can come from a query.
  private static final Pattern OF_SURROUNDINGS =
      Pattern.compile(
          "(?i)no space|quota|memory|allocate|pin block|permission|read-only|too many open|too large|version|previous fatal");

  private Failures() {}

  /// Whether the database may have stopped working, so that it should be opened again.
  public static boolean mayBeDamage(String problem) {
    return DAMAGE.matcher(problem).find();
  }

  /// Whether a part of the file cannot be read. The rest of the database still works then.
  public static boolean isUnreadableBlock(String problem) {
    return UNREADABLE.matcher(problem).find();
  }

  /// Whether a checkpoint was refused because a running query still needs older versions of rows.
  public static boolean isCheckpointBlocked(String problem) {
    return problem.startsWith("TransactionContext Error: Cannot CHECKPOINT");
  }

  /// Whether the cause is not in the files, so that new files would not help.
  public static boolean isOfSurroundings(String problem, @Nullable Path folder) {
    return OF_SURROUNDINGS.matcher(problem.replace(String.valueOf(folder), "")).find();
  }
}
