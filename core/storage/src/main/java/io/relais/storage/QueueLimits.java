package io.relais.storage;

import io.relais.protocol.ReasonCode;
import io.relais.storage.DurableSubscriptions.Match;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Decides when a queue is full: at its configured limits, or when it holds
/// [StateSizes#FULL_FACTOR] times the room that is left.
///
/// Owner: the applier.
final class QueueLimits {
  /// How many messages fit into a queue whose bytes are taken by spared entries.
  private static final int RESERVE_MESSAGES = 64;

  /// How many bytes of messages can be in flight from the loops to the store.
  private static final long IN_FLIGHT_BYTES = 16 << 20;

  private final Progress progress;
  private final Usage usage;
  private final LogEntryRefusals refusals;

  // the queue that was last found at its configured limits. No command depends on it
  private @Nullable Queue atLimit;
  private long atLimitBytes;

  QueueLimits(Progress progress, Usage usage, LogEntryRefusals refusals) {
    this.progress = progress;
    this.usage = usage;
    this.refusals = refusals;
  }

  /// Returns the refusal of the first target whose queue is full and drops nothing, or null.
  ///
  /// @param roomBytes see [#roomBytes]
  Outcome.@Nullable Refused refusal(Message message, Targets targets, long roomBytes) {
    StoreLimits limits = usage.limits();
    // A queue below both of these sizes is not full, which saves the checks for most queues.
    long safeBytes =
        refusals.isEmpty()
            ? Math.min(roomBytes, limits.queueBytes() - message.bytes() - QueueEntry.OVERHEAD_BYTES)
            : 0;
    int safeCount = limits.queueMessages();
    for (Match match : targets.matches()) {
      StoredSession session = Targets.queueing(match, message);
      if (session == null
          || (session.queue.bytes() < safeBytes && session.queue.count() < safeCount)) {
        continue;
      }
      DropReason cause = cause(session.queue, session, message, roomBytes);
      if (cause != null) {
        return refuse(session.queue, "client '" + match.clientId + "'", cause);
      }
    }
    for (SharedQueue group : targets.groups()) {
      DropReason cause = cause(group.queue, null, message, roomBytes);
      if (cause != null) {
        return refuse(group.queue, group.filter.text(), cause);
      }
    }
    return null;
  }

  private @Nullable DropReason cause(
      Queue queue, @Nullable StoredSession session, Message message, long roomBytes) {
    if (rejects(queue, session, message)) {
      return DropReason.QUEUE_FULL;
    }
    return StateSizes.isFull(queue.bytes(), roomBytes)
        ? DropReason.NO_ROOM
        : refusals.causeOf(queue);
  }

  private boolean rejects(Queue queue, @Nullable StoredSession session, Message message) {
    if (!usage.limits().rejectWhenFull() || !isAtLimit(queue, sparedIn(session).size(), message)) {
      return false;
    }
    atLimit = queue;
    atLimitBytes = queue.bytes();
    return true;
  }

  /// Remembers for [#mayBeFull] that a message exceeds the configured limits of a queue.
  void noteIfAtLimit(Message message, Targets targets) {
    for (Match match : targets.matches()) {
      StoredSession session = Targets.queueing(match, message);
      if (session != null && rejects(session.queue, session, message)) {
        return;
      }
    }
    for (SharedQueue group : targets.groups()) {
      if (rejects(group.queue, null, message)) {
        return;
      }
    }
  }

  private Outcome.Refused refuse(Queue queue, String owner, DropReason cause) {
    refusals.add(queue, cause);
    String detail =
        cause == DropReason.QUEUE_FULL
            ? " (limits.queue-messages, limits.queue-bytes)"
            : ": it holds four times the room that is left (limits.store-bytes, or the free space)";
    return new Outcome.Refused(
        ReasonCode.QUOTA_EXCEEDED, cause, "The queue of " + owner + " is full" + detail);
  }

  /// The room against which queues are measured. With `drop-oldest`, they may use all of
  /// `limits.store-bytes`, where [StoreOverflow] makes room.
  long roomBytes() {
    return usage.limits().rejectWhenFull() ? usage.roomBytes() : usage.physicalRoomBytes();
  }

  /// Whether a queue holds too much for the room that is left.
  boolean lacksRoom(Queue queue) {
    return progress.format() >= ClusterFormats.NINTH
        && StateSizes.isFull(queue.bytes(), roomBytes());
  }

  /// Whether a queue has reached `limits.queue-messages` or `limits.queue-bytes`, for a message
  /// that is not spared. Spared entries do not count towards the limit on messages. Their size is
  /// not known, so a few small messages always fit beside them.
  boolean isAtLimit(Queue queue, int spared, Message message) {
    StoreLimits limits = usage.limits();
    long others = (long) queue.count() - spared;
    boolean fitsReserve =
        spared > 0
            && others < RESERVE_MESSAGES
            && message.bytes() <= limits.queueBytes() / RESERVE_MESSAGES;
    return others >= limits.queueMessages() || !(fitsReserve || fitsBeside(queue.bytes(), message));
  }

  boolean fitsEmptyQueue(Message message) {
    return fitsBeside(0, message);
  }

  private boolean fitsBeside(long queueBytes, Message message) {
    return queueBytes + message.bytes() + QueueEntry.OVERHEAD_BYTES <= usage.limits().queueBytes();
  }

  /// Whether one queue with all these entries and the messages in flight would lack room, or a
  /// queue that was found at its configured limits has not shrunk to half yet.
  boolean mayBeFull(long entries) {
    if (atLimit != null && (atLimit.gone || atLimit.bytes() <= atLimitBytes / 2)) {
      atLimit = null;
    }
    long bytes = usage.heldBytes() + entries * QueueEntry.OVERHEAD_BYTES + IN_FLIGHT_BYTES;
    return atLimit != null || StateSizes.isFull(bytes, usage.roomBytes() - IN_FLIGHT_BYTES);
  }

  Set<Long> sparedIn(@Nullable StoredSession session) {
    return session != null && sparesEntries() ? session.handedOut().keySet() : Set.of();
  }

  /// Whether a full queue keeps the entries that have an origin. They were safe in a shared queue,
  /// in a stream or as retained messages, and other subscriptions must not push them out.
  boolean sparesEntries() {
    return progress.format() >= ClusterFormats.SEVENTH;
  }
}
