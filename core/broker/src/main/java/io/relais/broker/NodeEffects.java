package io.relais.broker;

import io.relais.broker.administration.DocumentChanges;
import io.relais.broker.connection.LoopParts;
import io.relais.broker.count.Counter;
import io.relais.broker.count.Counters;
import io.relais.broker.count.Drops;
import io.relais.broker.forwarding.AppliedMessages;
import io.relais.broker.forwarding.RemoteNodes;
import io.relais.broker.forwarding.UnconfirmedMessages;
import io.relais.broker.loop.LoopBackpressure;
import io.relais.broker.loop.NodeBudgets;
import io.relais.broker.outbound.Dispatchers;
import io.relais.broker.routing.SubscriptionTree;
import io.relais.broker.session.Session;
import io.relais.broker.session.SessionRegistry;
import io.relais.protocol.SubscriptionFilter;
import io.relais.storage.Command;
import io.relais.storage.DropReason;
import io.relais.storage.Effects;
import io.relais.storage.Message;
import io.relais.storage.QueueEntry;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/// Tells the event loops what they must do after the store has applied commands. Sessions are
/// notified of new messages in their queues, with one task per loop for each batch of commands.
/// Loops also receive wills, delayed messages, and messages from other nodes, and publish them.
///
/// Owner: the applier. Limits: about [NodeBudgets#transitBytesMax] bytes can wait to be passed to
/// the loops.
final class NodeEffects implements Effects {
  /// The new queue entries for the sessions of one loop.
  private static final class Wakes implements Runnable {
    private static final int ENTRY_BYTES = 64;

    final List<Session> sessions = new ArrayList<>();
    final List<QueueEntry> entries = new ArrayList<>();
    long[] epochs = new long[16];
    long bytes;

    /// @return the memory that the queue entry uses, in bytes
    long add(Session session, long epoch, QueueEntry entry) {
      if (sessions.size() == epochs.length) {
        epochs = Arrays.copyOf(epochs, epochs.length * 2);
      }
      epochs[sessions.size()] = epoch;
      boolean isNew = entries.isEmpty() || entries.getLast().message() != entry.message();
      long taken = ENTRY_BYTES + (isNew ? entry.message().heapBytes() : 0L);
      bytes += taken;
      sessions.add(session);
      entries.add(entry);
      return taken;
    }

    /// Removes the unqueued entries of the last message, if it has the contents of `message`. In a
    /// cluster, the store applies a copy of the message that was submitted.
    void withdrawUnqueued(Message message) {
      Message last = entries.isEmpty() ? null : entries.getLast().message();
      if (last == null
          || !last.topic().equals(message.topic())
          || !Objects.equals(last.publisher(), message.publisher())
          || !Arrays.equals(last.payload(), message.payload())) {
        return;
      }
      for (int i = entries.size() - 1; i >= 0 && entries.get(i).message() == last; i--) {
        if (entries.get(i).sequence() == QueueEntry.NOT_QUEUED) {
          System.arraycopy(epochs, i + 1, epochs, i, entries.size() - i - 1);
          entries.remove(i);
          sessions.remove(i);
        }
      }
    }

    @Override
    public void run() {
      sessions.getFirst().loop().updateTime();
      for (int i = 0; i < sessions.size(); i++) {
        sessions.get(i).outbound().onQueued(epochs[i], entries.get(i));
      }
    }
  }

  private final SessionRegistry sessionRegistry;
  private final Dispatchers dispatchers;
  private final Drops drops;
  private final LongSupplier logTimeMillis;
  private final Counters counters = new Counters();
  private final List<LoopParts> loops;
  private final SubscriptionTree tree;
  private final RemoteNodes remote;
  private final Wakes[] wakes;

  private final LoopBackpressure backpressure;
  private final long heldBytesMax;
  private final AppliedMessages published;
  private String sender = ""; // the node that sent the current log entry

  // memory used by the queue entries that `flush` has yet to pass to the loops
  private long heldBytes;
  private boolean isOwnEntry = true;
  // The command number of the last shared subscription message that another node assigned to this
  // node for delivery. The next `flush` confirms its receipt to the other nodes. 0 if there is
  // nothing to confirm.
  private long chosenAt;
  private final DocumentChanges documents;
  private final Set<String> changedUsers = new HashSet<>();

  /// @param tree the subscriptions of connected sessions
  NodeEffects(
      List<LoopParts> loops,
      SubscriptionTree tree,
      RemoteNodes remote,
      SessionRegistry sessionRegistry,
      Dispatchers dispatchers,
      DocumentChanges documents,
      Drops drops,
      LongSupplier logTimeMillis) {
    this.loops = loops;
    NodeBudgets budgets = loops.getFirst().budgets().ofNode();
    this.backpressure = new LoopBackpressure(budgets);
    this.heldBytesMax = budgets.transitBytesMax();
    this.published =
        new AppliedMessages(loops.getFirst().distributor(), backpressure, this::withdrawUnqueued);
    this.tree = tree;
    this.remote = remote;
    this.wakes = new Wakes[loops.size()];
    Arrays.setAll(wakes, i -> new Wakes());
    this.sessionRegistry = sessionRegistry;
    this.dispatchers = dispatchers;
    this.documents = documents;
    this.drops = drops;
    this.logTimeMillis = logTimeMillis;
  }

  AppliedMessages published() {
    return published;
  }

  Counters counters() {
    return counters;
  }

  @Override
  public void queued(String clientId, long epoch, QueueEntry entry) {
    Session session = sessionRegistry.get(clientId);
    if (session != null) {
      heldBytes += wakes[session.loop().index()].add(session, epoch, entry);
    }
  }

  private void withdrawUnqueued(Message message) {
    for (Wakes ofLoop : wakes) {
      ofLoop.withdrawUnqueued(message);
    }
  }

  @Override
  public void offered(SubscriptionFilter filter, QueueEntry entry) {
    dispatchers.offered(filter, entry);
    heldBytes += entry.heapBytes();
  }

  @Override
  public void putBack(SubscriptionFilter filter, boolean isContinued) {
    dispatchers.putBack(filter, isContinued);
  }

  @Override
  public void sharedQueueBegan(SubscriptionFilter filter, long queue) {
    dispatchers.begin(filter, queue);
  }

  @Override
  public void sharedQueueOrphaned(SubscriptionFilter filter, long below) {
    dispatchers.orphaned(filter, below);
  }

  @Override
  public void sharedQueueEnded(SubscriptionFilter filter) {
    dispatchers.end(filter);
  }

  @Override
  public void dropped(String clientId, Message message, DropReason reason) {
    if (!isOwnEntry) {
      // every node applies this log entry, but only the node that submitted it counts the drop
      drops.count(clientId); // except for a bridge, whose counters are on the leader
      return;
    }
    Counter counter = Counter.of(reason);
    counters.increment(counter);
    drops.note(
        counter,
        logTimeMillis.getAsLong(),
        message.topic(),
        clientId.isEmpty() ? null : clientId,
        message.publisher(),
        message.qos(),
        message.payload().length);
    tree.meterDrop(message.topic(), loops.size());
  }

  @Override
  public void published(Message message, List<SubscriptionFilter> groups) {
    boolean once = isOwnEntry;
    if (!once && message.qos() == 1 && !remote.isLinked(sender)) {
      // The sending node does not know this node's subscriptions, so it cannot have chosen a client
      // here for any shared subscription. Let this node choose among its own clients.
      published.add(
          message, to -> to.publishFromNode(message, List.of(), group -> !groups.contains(group)));
    } else {
      published.add(message, to -> to.publishFromState(message, groups, once));
    }
  }

  @Override
  public void publishedElsewhere(
      long position,
      Message message,
      List<SubscriptionFilter> chosen,
      Predicate<SubscriptionFilter> unknown) {
    if (!chosen.isEmpty()) {
      chosenAt = position;
    }
    published.add(message, to -> to.publishFromNode(message, chosen, unknown));
  }

  @Override
  public void entrusted(long position, Message message, List<Command.Served> served) {
    for (Command.Served assignment : served) {
      remote.trackUnconfirmed(
          assignment.node(), new UnconfirmedMessages.Entry(position, message, assignment.group()));
    }
  }

  @Override
  public void onEntry(String node, boolean isOwn) {
    sender = node;
    isOwnEntry = isOwn;
  }

  @Override
  public void taken(String clientId, long epoch) {
    Session session = sessionRegistry.get(clientId);
    if (session != null) {
      // The epoch identifies the connection that now owns the stored session. Compare it in a task
      // on the session's loop, because the store's response that tells this session its own epoch
      // may still be queued on that loop.
      session.loop().eventLoop().execute(() -> session.connection().life().onSessionTaken(epoch));
    }
  }

  @Override
  public void ended(String clientId) {
    if (isOwnEntry) {
      counters.increment(Counter.SESSIONS_EXPIRED);
    }
  }

  @Override
  public void userChanged(String username) {
    changedUsers.add(username);
  }

  @Override
  public void documentChanged(String collection) {
    documents.note(collection);
  }

  @Override
  public void replayStreamsChanged() {
    loops.forEach(loop -> loop.replays().onStreamsChanged());
  }

  @Override
  public boolean isFull() {
    return heldBytes > heldBytesMax;
  }

  @Override
  public void flush() {
    heldBytes = 0;
    dispatchers.flush(backpressure);
    if (!changedUsers.isEmpty()) {
      Set<String> changed = Set.copyOf(changedUsers);
      changedUsers.clear();
      loops.forEach(
          loop ->
              loop.connections()
                  .submitForEach(connection -> connection.admission().onUsersChanged(changed)));
    }
    published.flush();
    if (chosenAt != 0) {
      remote.reportReached(chosenAt);
      chosenAt = 0;
    }
    for (int i = 0; i < wakes.length; i++) {
      if (!wakes[i].sessions.isEmpty()) {
        backpressure.execute(loops.get(i).loop(), wakes[i].bytes, wakes[i]);
        wakes[i] = new Wakes();
      }
    }
  }

  @Override
  public void applied(long position) {
    remote.onApplied(position);
  }
}
