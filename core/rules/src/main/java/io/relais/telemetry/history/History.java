package io.relais.telemetry.history;

import io.relais.server.config.HistoryConfiguration;
import io.relais.spi.Batch;
import io.relais.spi.Sink;
import io.relais.storage.Backup;
import io.relais.telemetry.rule.Rule;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// The points that this node keeps for charts and queries. The history is a sink that stores its
/// offset together with the points, so it receives each point exactly once. A plugin provides the
/// implementation.
///
/// Owner: the history's follower calls the methods of [Sink]. Any thread may call the other
/// methods.
public interface History extends Sink {
  /// The settings under `telemetry.history`.
  interface Settings extends HistoryConfiguration {
    /// Opens the history.
    ///
    /// @param folder the folder for the history's files, or null to keep everything in memory
    /// @param spareBytes returns how many more bytes the disk can hold
    /// @param heapBytes how much of the heap the node may use
    History open(@Nullable Path folder, LongSupplier spareBytes, long heapBytes);

    /// Checks a history that is not open by reading all data in its folder. Changes nothing.
    ///
    /// @return the damage that was found, or an empty list
    default List<Damage> check(Path folder) throws IOException {
      return List.of();
    }
  }

  /// Fills an empty folder with the files that another history provides through `lend`.
  interface Download {
    void into(Path folder) throws IOException;
  }

  /// Applies new settings and rules.
  ///
  /// @param settings the new settings, of the same class as the settings that opened the history
  /// @param rules the rules that write to the history
  void change(Settings settings, List<Rule> rules);

  /// Declares which rules belong to a single device each. There can be thousands of these rules, so
  /// their measurements should need few resources. Call this before [#change].
  default void expectSmall(Set<String> rules) {}

  /// A batch, and the callback that is notified of its rejected points.
  record Write(Batch batch, Rejections rejections) {}

  /// Writes batches of different rules, more efficiently than one at a time. After a failure, some
  /// of the batches may have been stored.
  default void write(List<Write> all) throws IOException, InterruptedException {
    for (Write pendingWrite : all) {
      write(pendingWrite.batch, pendingWrite.rejections);
    }
  }

  /// Whether the measurement has a series with these tags. Does not block, and returns false if
  /// this is not known yet.
  default boolean hasSeries(String measurement, SortedMap<String, String> tags) {
    return false;
  }

  /// Starts a check of points that are to be written to a [database][Rule#isDatabase].
  ///
  /// @param allowsMixedTypes whether a field of a measurement may have both numbers and strings
  default WriteCheck checkWrite(String database, boolean allowsMixedTypes) throws IOException {
    throw new IOException("This history does not support databases");
  }

  Queries queries();

  /// Runs a query on one of the query threads, with the same timeout as the other [#queries].
  ///
  /// @return empty if nothing has ever been recorded
  default <T> Optional<T> read(Function<Snapshot, T> query) throws IOException {
    throw new QueryException(NoHistory.MISSING);
  }

  /// Returns how long the history keeps the points of a rule, or at least their summaries.
  long keptMillis(String rule);

  /// Returns how long the history keeps the points of a rule before it reduces them to summaries or
  /// deletes them.
  default long keptPointsMillis(String rule) {
    return keptMillis(rule);
  }

  /// Whether a rule writes to the history, or has done so before.
  boolean isUsed();

  /// The folders with damaged files that were set aside.
  List<Path> damaged() throws IOException;

  /// Returns all damage that an operator should know about. Does not block.
  default List<Damage> damages() throws IOException {
    return damaged().stream().map(Damage::ofFilesSetAside).toList();
  }

  /// Reports that the history is missing messages that it had confirmed before this start, and that
  /// are no longer in the stream. The history then records the gap.
  ///
  /// @param emptyBatch an empty batch at the offset from which the stream continues
  default void reportLoss(Batch emptyBatch) throws IOException {}

  /// Keeps the files readable by the previous version as long as the condition is true. Call this
  /// before [#change].
  default void keepOldFormatWhile(BooleanSupplier condition) {}

  /// Returns the pending deletions as of the last maintenance run. Does not block.
  default List<PendingDeletion> knownPendingDeletions() {
    return List.of();
  }

  /// Returns the pending deletions under the current rules.
  default List<PendingDeletion> pendingDeletions() throws IOException {
    return List.of();
  }

  /// Applies a shortened retention immediately.
  ///
  /// @param measurement the name of the measurement, or null for all measurements
  default void applyRetention(@Nullable String measurement) throws IOException {}

  /// Makes retention follow the system clock, no matter how far the clock has jumped.
  default void trustClock() throws IOException {}

  /// Returns the interface for changing stored values, or null if this history can delete only
  /// whole series.
  default @Nullable Corrections corrections() {
    return null;
  }

  Coverage coverage() throws IOException;

  /// Lets a reader read the history's files. Writes of new points wait until the reader has
  /// finished.
  void lend(Backup.Reader to) throws IOException;

  /// Replaces all data with the history of another node. Only this history's follower may call this
  /// method.
  void replace(Download download) throws IOException;

  /// Whether the disk can hold this many more bytes and still have room for new points.
  boolean hasRoomFor(long bytes);
}
