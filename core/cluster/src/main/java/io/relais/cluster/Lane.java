package io.relais.cluster;

import io.relais.protocol.SubscriptionFilter;
import io.relais.storage.Command;
import io.relais.storage.KeptState;
import io.relais.storage.Outcome;
import io.relais.storage.QueueEntry;
import io.relais.storage.RetainedQuery;
import io.relais.storage.State.RetainedPage;
import io.relais.storage.StreamBlock;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The connection of one loop to the [Store]. The store applies commands in the order in which the
/// loop submits them, and returns the outcomes on the loop in the same order, after they are stored
/// safely. A single node makes an exception for QoS 0 messages and the upkeep of streams: their
/// outcomes do not wait for the sync. Nothing is sent before [#flush], which the loop calls once in
/// each turn.
///
/// Reads of queues, replays and retained messages take turns across all lanes, so their pages may
/// come after the outcomes of later commands, and then include the changes of those commands.
///
/// Owner: the loop.
public interface Lane {
  /// The messages of a publisher that will send a refused message again. If the disk has no room
  /// for one of them, the store also refuses all later ones. They would overtake it otherwise.
  ///
  /// Owner: the applier.
  final class Series {
    public boolean isRefused;
  }

  void submit(Command command, Consumer<Outcome> outcome);

  /// The same, for a caller that cares about the order of messages.
  ///
  /// @param applied also gets the outcome, on the applier's thread, before the next command is
  ///   applied. It is not called if the command is refused before it is applied
  void submit(
      Command command,
      @Nullable Series series,
      Consumer<Outcome> applied,
      Consumer<Outcome> outcome);

  /// Submits a command without a waiting client. It causes no sync. Its outcome comes with the next
  /// sync, perhaps after those of later commands.
  void submitLater(Command command, Consumer<Outcome> outcome);

  /// Like [#submitLater], for a message that must not slow anybody down. It does not count for
  /// [#isCongested].
  ///
  /// @return false if too many of these are waiting. Nothing was submitted then
  boolean offer(Command.RecordMessage command, Consumer<Outcome> outcome);

  /// Reads a page of a stream. It has only messages that survive a power cut, so no offset is ever
  /// seen with two different messages.
  void readStream(long stream, long from, long bytesMax, Consumer<List<StreamBlock>> page);

  /// Like [#readStream], but takes turns with the reads of queues. The caller may use only the
  /// messages that the stream had before this call, because later ones may not be synced yet.
  default void readStreamInTurn(
      long stream, long from, long bytesMax, Consumer<List<StreamBlock>> page) {
    readStream(stream, from, bytesMax, page);
  }

  /// Reads a page of a stream without causing a sync. On a single node, the caller may use only the
  /// messages below [io.relais.storage.Streams#syncedOffset].
  default void readSyncedStream(
      long stream, long from, long bytesMax, Consumer<List<StreamBlock>> page) {
    readStream(stream, from, bytesMax, page);
  }

  /// Reads a page of a queue. On a single node, it includes everything that was submitted before.
  /// In a cluster, earlier commands may still be on their way.
  void readQueue(
      String clientId,
      long fromSequence,
      int entriesMax,
      long bytesMax,
      Consumer<List<QueueEntry>> page);

  /// Reads a page of a shared queue. It includes everything that was submitted before.
  void readShared(
      SubscriptionFilter filter,
      long fromSequence,
      int entriesMax,
      long bytesMax,
      Consumer<List<QueueEntry>> page);

  /// Reads a page of the retained messages that match a filter. It includes everything that any
  /// lane has flushed before.
  void readRetained(String filter, @Nullable String after, int limit, Consumer<RetainedPage> page);

  /// The same for several filters, see [io.relais.storage.State#readRetained(List, int)].
  default void readRetained(
      List<RetainedQuery> queries, int limit, Consumer<List<RetainedPage>> pages) {
    RetainedQuery first = queries.getFirst();
    readRetained(first.filter(), first.after(), limit, page -> pages.accept(List.of(page)));
  }

  /// Lets the next reads wait until this node has applied everything that any node has
  /// acknowledged. In a cluster, this costs an entry in the log, and so needs a majority.
  void catchUp();

  /// Runs a function on the applier's thread. It sees everything that any lane has flushed before.
  /// It must be quick, because the applier waits for it.
  <T> void look(Function<KeptState, T> query, Consumer<T> onResult);

  /// Like [#look], but in a cluster it does not wait for commands that are on their way. So it also
  /// works without a majority.
  <T> void lookNow(Function<KeptState, T> query, Consumer<T> onResult);

  void flush();

  /// Whether so many requests are waiting that connections should stop reading from publishers.
  boolean isCongested();
}
