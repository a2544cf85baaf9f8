package io.relais.rules.history;

import io.relais.rules.rule.Rule;
import io.relais.spi.Batch;
import io.relais.spi.Sink;
import io.relais.storage.Backup;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The node's history, which keeps points for charts and queries. It is a sink that stores its
/// position in the sequence of messages together with the points, so it receives each point exactly
/// once. A plugin provides the implementation.
///
/// Owner: the thread that delivers points to the history calls the methods of [Sink]. Any thread
/// may call the other methods.
public interface History extends Sink {
  /// The settings under `telemetry.history`.
  interface Settings {
    /// How long points are kept, unless their data rule says otherwise.
    Duration retention();

    /// Opens the history.
    ///
    /// @param folder the folder for the history's files, or null to keep everything in memory
    /// @param spareBytes returns how many more bytes the disk can hold
    /// @param heapBytes how much of the heap the node may use
    History open(@Nullable Path folder, LongSupplier spareBytes, long heapBytes);

    /// Checks a closed history for damage, by reading all data in its folder. Changes nothing.
    ///
    /// @return the damage that was found, or an empty list
    default List<Damage> check(Path folder) throws IOException {
      return List.of();
    }

    /// Counts the points of a closed history. Changes nothing.
    default long countPoints(Path folder) throws IOException {
      return 0;
    }
  }

  /// Downloads the files of another node's history into an empty folder. The other node provides
  /// them through [History#lend].
  interface Download {
    void into(Path folder) throws IOException;
  }

  /// Applies new settings and data rules.
  ///
  /// @param settings the new settings, of the same class as the settings that opened the history
  /// @param rules the data rules that write to the history
  void change(Settings settings, List<Rule> rules);

  /// Names the data rules that record only one device each. There can be thousands of these rules,
  /// so the history should use few resources for the data of each rule. Call this before [#change].
  default void expectSmall(Set<String> rules) {}

  /// A batch, and the callback that is notified of its rejected points.
  record Write(Batch batch, Rejections rejections) {}

  /// Writes batches of points from different data rules, more efficiently than one at a time. After
  /// a failure, some of the batches may have been stored.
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

  /// Returns a check that predicts whether the history would accept the points of one InfluxDB
  /// write request.
  ///
  /// @param database the name of the data rule that the InfluxDB client writes to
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

  /// Returns how long any data of a data rule is kept, either as individual points or as the
  /// 15-minute aggregates that can outlive them.
  long keptMillis(String rule);

  /// Returns how long the individual points of a data rule are kept. After that, the points are
  /// deleted, and at most their 15-minute aggregates remain.
  default long keptPointsMillis(String rule) {
    return keptMillis(rule);
  }

  /// Whether any data rule writes to the history, or has done so before.
  boolean isUsed();

  /// Returns the folders to which damaged files were moved when a new, empty history was started.
  List<Path> damaged() throws IOException;

  /// Returns all damage that an operator should know about. Does not block.
  default List<Damage> damages() throws IOException {
    return damaged().stream().map(Damage::ofFilesSetAside).toList();
  }

  /// Records a gap in the data, because this history has lost messages that it confirmed as stored
  /// before the node restarted. The broker has already deleted its copy of these messages, so they
  /// cannot be written again.
  ///
  /// @param emptyBatch an empty batch whose offset is the sequence number of the next message to be
  ///   delivered
  default void reportLoss(Batch emptyBatch) throws IOException {}

  /// Keeps the history's files readable by the previous Relais version as long as the condition is
  /// true. Call this before [#change].
  default void keepOldFormatWhile(BooleanSupplier condition) {}

  /// Tells the history how much disk space it would free by writing its backlog. Otherwise, it
  /// could wait forever for that space.
  default void setBacklogBytes(LongSupplier bytes) {}

  /// Returns the expired data whose deletion is being delayed, as found by the last background
  /// maintenance run. Unlike [#pendingDeletions], this does not block.
  default List<PendingDeletion> knownPendingDeletions() {
    return List.of();
  }

  /// Returns the data that has expired under the current retention settings, but whose deletion is
  /// being delayed in case the cause is a mistake. See [PendingDeletion].
  default List<PendingDeletion> pendingDeletions() throws IOException {
    return List.of();
  }

  /// Applies a shortened retention immediately. Normally, the deletion is delayed in case the
  /// change was a mistake.
  ///
  /// @param measurement the name of the measurement, or null for all measurements
  default void applyRetention(@Nullable String measurement) throws IOException {}

  /// Confirms that the system clock is correct, so that points expire according to that clock from
  /// now on. Without this confirmation, a clock that has jumped ahead is distrusted, because a
  /// wrong time would delete data.
  default void trustClock() throws IOException {}

  /// Returns the interface for changing stored values, or null if this history can delete only
  /// whole series.
  default @Nullable Corrections corrections() {
    return null;
  }

  Coverage coverage() throws IOException;

  /// Whether the points of a measurement bring their own times, which can precede their arrival.
  default boolean hasOwnTimes(String measurement) {
    return false;
  }

  /// See [Coverage#describeGaps].
  default @Nullable String describeGaps(Predicate<String> isRead, long fromMillis, long belowMillis)
      throws IOException {
    return coverage().describeGaps(isRead, this::hasOwnTimes, fromMillis, belowMillis);
  }

  /// Gives `to` access to the history's files, for a backup or for a copy to another node. Writes
  /// of new points wait until `to` has finished.
  void lend(Backup.Reader to) throws IOException;

  /// Replaces all data with a copy of another node's history. Only the thread that delivers points
  /// to this history may call this method.
  void replace(Download download) throws IOException;

  /// Whether the disk can hold this many more bytes and still have room for new points.
  boolean hasRoomFor(long bytes);

  /// Returns the size and growth of the history, or null if it is in memory or not in use. Does not
  /// wait for writes.
  default @Nullable Growth growth() {
    return null;
  }

  /// Returns how full a history in memory is. It pauses at 1, and a history on disk returns 0. Does
  /// not wait for writes.
  default double memoryShare() {
    return 0;
  }
}
