package io.relais.cluster.ordering;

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

/// The connection of one event loop to the [Store]. The store applies commands in the order in
/// which the loop submits them. It returns the outcomes on the loop, in the same order, after the
/// commands are safely stored. On a single node, outcomes do not wait for the disk sync if the
/// command is a QoS 0 message or maintains the messages that are stored for sinks and replay.
/// Nothing is sent to the store before [#flush], which the loop calls once per iteration.
///
/// Reads of queues, replayed messages and retained messages share one memory limit across all
/// loops, so a read may have to wait. Its result may then arrive after the outcomes of later
/// commands, and include the changes of those commands.
///
/// Owner: the loop.
public interface Lane {
  /// Groups the messages of one publisher, to keep them in order if the publisher resends refused
  /// messages. If the store has no room for one message of the series, it also refuses all later
  /// messages, which would otherwise overtake the refused message.
  ///
  /// Owner: the applier.
  final class Series {
    final boolean isOffered;
    @Nullable Outcome refusal;

    public Series() {
      this(false);
    }

    private Series(boolean isOffered) {
      this.isOffered = isOffered;
    }

    public boolean isOffered() {
      return isOffered;
    }

    /// Creates a series of messages for which no client waits. Like those of [Lane#offer], they
    /// share a later sync, and count toward [Lane#canOffer] instead of [Lane#isCongested].
    public static Series offered() {
      return new Series(true);
    }
  }

  void submit(Command command, Consumer<Outcome> outcome);

  /// Like the two-argument `submit`, but for a caller that depends on the order of messages.
  ///
  /// @param series groups the messages of one publisher, or null. Once the store has no room for
  ///   one of these messages, the later messages are refused too
  /// @param applied also receives the outcome, on the applier, before the next command is applied.
  ///   It is not called if the command is refused before it is applied
  void submit(
      Command command,
      @Nullable Series series,
      Consumer<Outcome> applied,
      Consumer<Outcome> outcome);

  /// Submits a command that no client is waiting for. The command does not trigger a sync. Its
  /// outcome arrives with the next sync, possibly after the outcomes of later commands.
  void submitLater(Command command, Consumer<Outcome> outcome);

  /// Submits a message without triggering a disk sync, like [#submitLater]. The message must not
  /// slow down any client, so it does not count toward [#isCongested].
  ///
  /// @return false if the message was not submitted, because too many such messages are waiting
  boolean offer(Command.RecordMessage command, Consumer<Outcome> outcome);

  /// Whether [#offer] would accept a message now.
  boolean canOffer();

  /// Reads a page of a stream, which is a numbered list of messages stored for sinks or replay. The
  /// page contains only messages that would survive a power failure, so readers never see two
  /// different messages at the same offset.
  void readStream(long stream, long from, long bytesMax, Consumer<List<StreamBlock>> page);

  /// Reads a page of the messages stored for sinks or replay, like [#readStream]. This read shares
  /// a memory limit with the reads of queues, so it may have to wait. The caller may use only the
  /// messages that were stored before this call, because later messages may not be synced to disk
  /// yet.
  default void readStreamInTurn(
      long stream, long from, long bytesMax, Consumer<List<StreamBlock>> page) {
    readStream(stream, from, bytesMax, page);
  }

  /// Reads a page of the messages stored for sinks or replay, without causing a disk sync. On a
  /// single node, the caller may use only the messages below
  /// [io.relais.storage.Streams#syncedOffset].
  default void readSyncedStream(
      long stream, long from, long bytesMax, Consumer<List<StreamBlock>> page) {
    readStream(stream, from, bytesMax, page);
  }

  /// Reads a page of a session's queue. On a single node, the page reflects all commands that were
  /// submitted earlier. In a cluster, earlier commands may still be in flight.
  void readQueue(
      String clientId,
      long fromSequence,
      int entriesMax,
      long bytesMax,
      Consumer<List<QueueEntry>> page);

  /// Reads a page of a shared subscription's queue. The page reflects all commands that were
  /// submitted earlier.
  void readShared(
      SubscriptionFilter filter,
      long fromSequence,
      int entriesMax,
      long bytesMax,
      Consumer<List<QueueEntry>> page);

  /// Reads a page of the retained messages that match a filter. The page reflects all commands that
  /// any loop has flushed to the store earlier.
  void readRetained(String filter, @Nullable String after, int limit, Consumer<RetainedPage> page);

  /// Reads pages of retained messages for several filters, see
  /// [io.relais.storage.State#readRetained(List, int)].
  default void readRetained(
      List<RetainedQuery> queries, int limit, Consumer<List<RetainedPage>> pages) {
    RetainedQuery first = queries.getFirst();
    readRetained(first.filter(), first.after(), limit, page -> pages.accept(List.of(page)));
  }

  /// Makes subsequent reads wait until this node has applied everything that any node has
  /// acknowledged. In a cluster, this costs a log entry, and so requires a majority.
  void catchUp();

  /// Runs a query on the applier. The query sees the changes of all commands that any loop has
  /// flushed earlier. It must be fast, because no commands are applied while it runs.
  <T> void look(Function<KeptState, T> query, Consumer<T> onResult);

  /// Runs a query on the applier. Unlike [#look], it does not wait for commands that are still
  /// being replicated, so it also works in a cluster without a majority.
  <T> void lookNow(Function<KeptState, T> query, Consumer<T> onResult);

  void flush();

  /// Whether so many requests are waiting that connections should stop reading from publishers.
  boolean isCongested();

  /// Whether the store is so near a limit that it may refuse a message. A message must then not be
  /// acknowledged before its outcome is known.
  boolean isNearLimit();
}
