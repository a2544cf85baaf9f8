package io.relais.storage;

import java.util.Comparator;
import java.util.List;
import java.util.Set;

/// Applies one [Command.Evict], which drops queued messages of a tenant's offline sessions. It
/// never touches retained or delayed messages, or the queues of `$share` and `$queue`
/// subscriptions.
///
/// Owner: the applier. Limits: [#MESSAGES_MAX] messages per command, so that other commands do not
/// wait long.
final class Eviction {
  private static final int MESSAGES_MAX = 10_000;

  private final Sessions sessions;
  private final Queues queues;
  private final Effects effects;
  private final Runnable afterDrop;
  private long freedBytes;
  private int dropped;

  /// @param afterDrop runs after each dropped entry, so that the caller can limit its memory use
  Eviction(Sessions sessions, Queues queues, Effects effects, Runnable afterDrop) {
    this.sessions = sessions;
    this.queues = queues;
    this.effects = effects;
    this.afterDrop = afterDrop;
  }

  Outcome apply(Command.Evict c) {
    // The sort is stable, so all nodes take queues of equal size in the order of their client IDs.
    List<StoredSession> largestFirst =
        sessions.ofTenant(c.mountPoint()).stream()
            .filter(session -> session.owner == null && !session.queue.gone)
            .filter(session -> session.queue.count() > 0)
            .sorted(Comparator.comparingLong(session -> -session.queue.bytes()))
            .toList();
    for (int i = 0; i < largestFirst.size() && needsMore(c); i++) {
      dropFrom(largestFirst.get(i), c);
    }
    return new Outcome.QueueDropped(dropped);
  }

  private boolean needsMore(Command.Evict c) {
    return freedBytes < c.bytes() && dropped < MESSAGES_MAX;
  }

  /// Drops the oldest unsent messages of an offline session. Sent messages are kept, because the
  /// client may have received them. Messages from a `$queue` subscription are therefore never
  /// dropped: the unsent ones went back to that subscription's queue when the client disconnected.
  private void dropFrom(StoredSession session, Command.Evict c) {
    // Reset the cached position of the next message to drop. That position is for a full queue,
    // which keeps all messages that fit into the client's in-flight window, whereas eviction keeps
    // only those that were sent.
    session.queue.dropsFrom = Queue.UNKNOWN;
    while (needsMore(c)) {
      QueueEntry oldest = queues.dropOldest(session.queue, 0, session.sentBelow, Set.of());
      if (oldest == null) {
        break;
      }
      sessions.forgetOrigin(session, oldest.sequence());
      effects.dropped(session.clientId, oldest.message(), DropReason.TENANT_FULL);
      freedBytes += oldest.bytes();
      dropped++;
      afterDrop.run();
    }
    session.queue.dropsFrom = Queue.UNKNOWN;
  }
}
