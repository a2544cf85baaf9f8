package io.relais.storage;

import io.relais.protocol.Mount;
import java.util.ArrayList;
import java.util.List;

/// Keeps a queue from blocking a topic that its clients may not read. Their [SessionRights] may be
/// about to change, so a short queue takes such a message. A longer queue lets it pass.
///
/// Owner: the applier.
final class UnreadableMessages {
  private static final int ROOM_DIVISOR = 16;

  /// Commands do not know a tenant's limit, so messages that no sweep removes get only this much.
  private static final long TENANT_BYTES_MAX = 64 << 10;

  private final Progress progress;
  private final Usage usage;
  private final QueueLimits limits;
  private final Sessions sessions;

  UnreadableMessages(Progress progress, Usage usage, QueueLimits limits, Sessions sessions) {
    this.progress = progress;
    this.usage = usage;
    this.limits = limits;
    this.sessions = sessions;
  }

  /// Whether a session's queue takes a message that the client may not read.
  boolean isTakenBy(StoredSession session, Message message) {
    boolean fillsTenant =
        !session.queue.dropsUnreadable && session.clientId.startsWith(Mount.RESERVED);
    return isShort(session.queue, message, fillsTenant);
  }

  /// Leaves out the `$share` queues that let a message pass. The publisher's node then offers the
  /// message to the connected members, as for a group without a queue.
  Targets withoutPassedGroups(Targets targets, Message message) {
    List<SharedQueue> groups = targets.groups();
    List<SharedQueue> left = groups;
    for (int i = groups.size() - 1; i >= 0; i--) {
      if (letsPass(groups.get(i), message)) {
        left = left.size() == groups.size() ? new ArrayList<>(groups) : left;
        left.remove(i);
      }
    }
    if (left.size() == groups.size()) {
      return targets;
    }
    boolean isQueued =
        !left.isEmpty()
            || targets.matches().stream()
                .anyMatch(match -> Targets.queueing(match, message) != null);
    return new Targets(targets.matches(), left, isQueued);
  }

  private boolean letsPass(SharedQueue group, Message message) {
    Queue queue = group.queue;
    if (group.isNamed()
        || isShort(queue, message, group.tenantMembers > 0)
        || progress.format() < ClusterFormats.NINTH) {
      return false;
    }
    if (group.isOrphaned()) {
      // The store does not know what clean sessions may read, and they never block a topic.
      return limits.lacksRoom(queue)
          || (usage.limits().rejectWhenFull() && limits.isAtLimit(queue, 0, message));
    }
    return !group.anyMember(member -> sessions.rightsOf(member).mayRead(message.topic()));
  }

  /// At least half of a configured limit is left to readable messages.
  private boolean isShort(Queue queue, Message message, boolean fillsTenant) {
    long bytes = queue.bytes() + message.bytes() + QueueEntry.OVERHEAD_BYTES;
    StoreLimits configured = usage.limits();
    return bytes <= usage.roomBytes() / ROOM_DIVISOR
        && bytes <= configured.queueBytes() / 2
        && queue.count() < configured.queueMessages() / 2
        && !(fillsTenant && bytes > TENANT_BYTES_MAX);
  }
}
