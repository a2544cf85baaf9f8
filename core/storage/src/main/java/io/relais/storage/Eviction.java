package io.relais.storage;

import java.util.Comparator;
import java.util.List;

/// Applies one [Command.Evict]. It never touches retained or delayed messages, or the queues of
/// shared groups and named queues.
///
/// Owner: the applier. Limits: [#MESSAGES_MAX] messages, so that other commands do not wait long.
final class Eviction {
  private static final int MESSAGES_MAX = 10_000;

  private final Sessions sessions;
  private final Queues queues;
  private final Effects effects;
  private final Runnable relief;
  private long freedBytes;
  private int dropped;

  /// @param afterDrop is run after each entry that was dropped
  Eviction(Sessions sessions, Queues queues, Effects effects, Runnable afterDrop) {
    this.sessions = sessions;
    this.queues = queues;
    this.effects = effects;
    this.relief = afterDrop;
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

  /// Messages that were sent stay, because the client may have received them. So does every message
  /// that the session has taken from a named queue: the others returned when the client left.
  private void dropFrom(StoredSession session, Command.Evict c) {
    session.queue.dropsFrom = Queue.UNKNOWN; // a full queue spares the session's whole window
    while (needsMore(c)) {
      QueueEntry oldest = queues.dropOldest(session.queue, 0, session.sentBelow);
      if (oldest == null) {
        break;
      }
      sessions.forgetOrigin(session, oldest.sequence());
      effects.dropped(session.clientId, oldest.message(), DropReason.TENANT_FULL);
      freedBytes += oldest.bytes();
      dropped++;
      relief.run();
    }
    session.queue.dropsFrom = Queue.UNKNOWN;
  }
}
