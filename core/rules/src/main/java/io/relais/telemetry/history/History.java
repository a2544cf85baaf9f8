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

/// The points that this node keeps for charts and queries. It is a sink that stores its offset
/// together with the points, so it gets each point exactly once. A plugin provides it.
///
/// Owner: its follower calls the methods of [Sink]. Any thread may call the others.
public interface History extends Sink {
  /// The keys of `telemetry.history`.
  interface Settings extends HistoryConfiguration {
    /// @param folder null: everything stays in memory
    /// @param spareBytes how much more the disk can take
    /// @param heapBytes how much of the heap the node may use
    History open(@Nullable Path folder, LongSupplier spareBytes, long heapBytes);

    /// Reads all data in the folder of a history that is not open, and changes nothing.
    ///
    /// @return empty if it has found no damage
    default List<Damage> check(Path folder) throws IOException {
      return List.of();
    }
  }

  /// Fills an empty folder with the files that another history has lent.
  interface Download {
    void into(Path folder) throws IOException;
  }

  /// @param settings of the same class as those that opened it
  /// @param rules those that write to the history
  void change(Settings settings, List<Rule> rules);

  /// Names the rules that have one device each. There can be thousands, so their measurements
  /// should be cheap. Call it before [#change].
  default void expectSmall(Set<String> rules) {}

  /// A batch, and who hears what is rejected of it.
  record Write(Batch batch, Rejections rejections) {}

  /// Writes batches of different rules, with less work than one by one. After a failure, some may
  /// be stored.
  default void write(List<Write> all) throws IOException, InterruptedException {
    for (Write pendingWrite : all) {
      write(pendingWrite.batch, pendingWrite.rejections);
    }
  }

  /// Does not wait. False also if it is not known yet.
  default boolean hasSeries(String measurement, SortedMap<String, String> tags) {
    return false;
  }

  /// Begins to check points for a [database][Rule#isDatabase].
  ///
  /// @param allowsMixedTypes whether a field of a measurement may get both numbers and strings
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

  /// How long it keeps the points of a rule, or at least their summaries.
  long keptMillis(String rule);

  /// How long it keeps the points of a rule before it reduces them to summaries, or deletes them.
  default long keptPointsMillis(String rule) {
    return keptMillis(rule);
  }

  /// Whether a rule writes to the history, or has done so before.
  boolean isUsed();

  /// The folders with damaged files that were set aside.
  List<Path> damaged() throws IOException;

  /// All damage that an operator should know of. Does not wait.
  default List<Damage> damages() throws IOException {
    return damaged().stream().map(Damage::ofFilesSetAside).toList();
  }

  /// Tells the history that it lacks messages which it had confirmed before this start, and which
  /// the stream does not have any more. It then records the gap.
  ///
  /// @param emptyBatch an empty batch at the offset from which the stream continues
  default void reportLoss(Batch emptyBatch) throws IOException {}

  /// Keeps the files readable for the previous version while the condition holds. Call it before
  /// [#change].
  default void keepOldFormatWhile(BooleanSupplier condition) {}

  /// What is waiting to be deleted, as of the last maintenance. Does not wait.
  default List<PendingDeletion> knownPendingDeletions() {
    return List.of();
  }

  /// What is waiting to be deleted with the current rules.
  default List<PendingDeletion> pendingDeletions() throws IOException {
    return List.of();
  }

  /// Lets a shorter retention apply now.
  ///
  /// @param measurement null: all
  default void applyRetention(@Nullable String measurement) throws IOException {}

  /// Lets retention follow the system clock, however far that has jumped.
  default void trustClock() throws IOException {}

  /// Null if this history can delete only whole series.
  default @Nullable Corrections corrections() {
    return null;
  }

  Coverage coverage() throws IOException;

  /// Lets somebody read its files. New points wait meanwhile.
  void lend(Backup.Reader to) throws IOException;

  /// Replaces everything by the history of another node. Only its follower may call this.
  void replace(Download download) throws IOException;

  /// Whether the disk can take so much more, and still has room for new points.
  boolean hasRoomFor(long bytes);
}
