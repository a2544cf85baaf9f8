package io.relais.storage;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Removes the messages that will never be delivered from the queues: those that have expired, and
/// those that a session's client may not read. One node looks for such messages with [#plan], and
/// all nodes remove them when they apply the resulting commands.
///
/// Owner: the applier. Limits: a plan or a command reads at most [SweepIndex#SPAN] entries, and
/// stops after [#PAGE_BYTES].
final class QueueSweeps {
  /// All nodes of a cluster must use the same value.
  private static final long PAGE_BYTES = 1 << 20;

  /// Opening a queue takes about as long as reading this many entries.
  private static final int QUEUE_COST = 8;

  private final Progress progress;
  private final Usage usage;
  private final Queues queues;
  private final SweepIndex index;
  private final Sessions sessions;
  private final SharedQueues sharedQueues;
  private final Effects effects;

  QueueSweeps(
      Progress progress,
      Usage usage,
      Queues queues,
      Sessions sessions,
      SharedQueues sharedQueues,
      Effects effects) {
    this.progress = progress;
    this.usage = usage;
    this.queues = queues;
    this.index = queues.sweepIndex;
    this.sessions = sessions;
    this.sharedQueues = sharedQueues;
    this.effects = effects;
  }

  void onRestored(Collection<Queue> restored) {
    restored.forEach(index::onUnknown);
  }

  /// Reads some of the entries that are due. Call this between batches.
  List<Command.SweepQueue> plan(long nowMillis) {
    List<Command.SweepQueue> commands = new ArrayList<>();
    int entriesLeft = SweepIndex.SPAN;
    long bytesLeft = PAGE_BYTES;
    SweepIndex.Range range;
    while (entriesLeft > 0 && bytesLeft > 0 && (range = index.takeDue(nowMillis)) != null) {
      Queue queue = range.queue;
      Queues.Page page =
          queues.scanIfIntact(queue, range.from, range.below, entriesLeft, bytesLeft);
      List<QueueEntry> found = removable(queue, page, nowMillis);
      if (!found.isEmpty()) {
        commands.add(
            new Command.SweepQueue(
                queue.owner instanceof StoredSession session ? session.clientId : null,
                queue.id,
                found.getFirst().sequence(),
                found.getLast().sequence() + 1));
      }
      index.onRead(range, page, nowMillis);
      entriesLeft -= QUEUE_COST + page.entries().size();
      bytesLeft -= page.bytes() + (found.isEmpty() ? 0 : nameOf(queue).length());
    }
    return commands;
  }

  Outcome sweep(Command.SweepQueue c) {
    QueueOwner owner =
        c.clientId() == null ? sharedQueues.withQueue(c.queue()) : sessions.get(c.clientId());
    Queue queue =
        switch (owner) {
          case null -> null;
          case StoredSession session -> session.queue;
          case SharedQueue group -> group.queue;
        };
    if (queue == null || queue.id != c.queue() || queue.gone) {
      return new Outcome.QueueDropped(0);
    }
    long nowMillis = progress.nowMillis();
    queues.makeVisible(queue);
    Queues.Page page = queues.scan(queue, c.from(), c.below(), SweepIndex.SPAN, PAGE_BYTES);
    List<QueueEntry> found = removable(queue, page, nowMillis);
    for (QueueEntry entry : found) {
      if (owner instanceof StoredSession session) {
        sessions.forgetOrigin(session, entry.sequence());
      }
      queues.remove(queue, entry.sequence());
      boolean isExpired = entry.message().isExpired(nowMillis);
      effects.dropped(
          nameOf(queue),
          entry.message(),
          isExpired ? DropReason.EXPIRED : DropReason.NOT_AUTHORIZED);
    }
    queues.forgetHoles(queue, c.from(), page.next());
    if (owner instanceof StoredSession session) {
      usage.recount(session);
    } else if (owner instanceof SharedQueue group) {
      sharedQueues.endIfDone(group);
    }
    return new Outcome.QueueDropped(found.size());
  }

  private static String nameOf(Queue queue) {
    return switch (queue.owner) {
      case null -> "";
      case StoredSession session -> session.clientId;
      case SharedQueue group -> group.filter.text();
    };
  }

  /// Returns the entries of a page that can be removed now.
  private List<QueueEntry> removable(Queue queue, Queues.Page page, long nowMillis) {
    List<QueueEntry> found = new ArrayList<>();
    for (QueueEntry entry : page.entries()) {
      Message message = entry.message();
      if (message.isExpired(nowMillis - SweepIndex.GRACE_MILLIS) // [MQTT-3.3.2-5]
          || (queue.dropsUnreadable && !queue.mayRead(message.topic()))) {
        found.add(entry);
      }
    }
    if (!found.isEmpty() && queue.owner instanceof StoredSession session) {
      long sentBelow = queues.sentBelow(session);
      found.removeIf(entry -> mustStay(session, entry, sentBelow));
    }
    return found;
  }

  private boolean mustStay(StoredSession session, QueueEntry entry, long sentBelow) {
    long sequence = entry.sequence();
    if (session.owner == null) {
      return entry.released() || (entry.qos() == 2 && sequence < sentBelow); // [MQTT-4.3.3-7]
    }
    // An entry with an origin may go back to a shared queue, and a subscription may wait for it.
    boolean isInFlight = sequence < sentBelow || session.handedOut().containsKey(sequence);
    if (isInFlight) {
      index.onInFlight(session.queue, sequence);
    }
    return isInFlight;
  }

  // ---- rights

  Outcome setRights(Command.SetRights c) {
    StoredSession session = sessions.get(c.clientId());
    SessionRights expected = c.expected();
    if (session == null
        || !session.persistent
        || session.ended
        || session.epoch != c.epoch()
        || (expected != null && !expected.equals(session.rights))) {
      return new Outcome.Found(false);
    }
    SessionRights before = session.rights;
    sessions.setRights(session, c.rights());
    if (session.queue.dropsUnreadable && !session.rights.equals(before)) {
      index.onUnknown(session.queue);
    }
    return new Outcome.Found(true);
  }

  /// @return null if there is no such session, or if it has no subscriptions and no rights
  KeptState.@Nullable Reader reader(String clientId) {
    StoredSession session = sessions.get(clientId);
    if (session == null
        || session.ended
        || (session.subscriptions().isEmpty() && !session.rights.isLimited())) {
      return null;
    }
    return new KeptState.Reader(
        clientId,
        session.epoch,
        session.user,
        session.rights,
        List.copyOf(session.subscriptions().keySet()));
  }
}
