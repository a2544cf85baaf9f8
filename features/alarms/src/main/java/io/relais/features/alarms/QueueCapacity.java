package io.relais.features.alarms;

import io.relais.api.LongQueue;
import io.relais.storage.StateSizes;
import io.relais.storage.StoreLimits;
import io.relais.storage.StoredQueue;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The limits of the stored queues at one moment. Finds the limit that a queue will reach first,
/// and the length at which the queue needs an alarm.
///
/// @param roomBytes see [StateSizes#roomBytes]
/// @param diskRoomBytes see [StateSizes#physicalRoomBytes]
/// @param alarmMessages `limits.queue-messages`, as a threshold for queues without limits
/// @param alarmBytes the same for `limits.queue-bytes`
/// @param tenants finds the tenant of a queue
record QueueCapacity(
    StoreLimits store,
    long roomBytes,
    long diskRoomBytes,
    long alarmMessages,
    long alarmBytes,
    Function<StoredQueue, @Nullable TenantRoom> tenants) {
  /// The alarm begins at this fraction of what the store or the tenant can hold.
  private static final double ALARM_OF_ROOM = 0.25;

  /// The alarm begins at this fraction of a queue's own limit.
  private static final double ALARM_OF_LIMIT = 0.5;

  /// @param roomBytes what the tenant's `stored-bytes` leaves, or `Long.MAX_VALUE` without a limit
  /// @param evicts whether the queue drops messages at that limit
  record TenantRoom(String name, long roomBytes, boolean evicts) {}

  enum Limit {
    ROOM,
    STORE,
    TENANT,
    MESSAGES,
    BYTES
  }

  /// How full a queue is. Limits on the number of messages are converted to bytes, with the average
  /// size of the queue's messages.
  ///
  /// @param limit the limit that the queue reaches first
  /// @param fullBytes the size at which the queue reaches that limit, and at least its size
  /// @param drops whether the queue drops messages at that limit, instead of refusing them
  /// @param alarmBytes the size at which the alarm begins
  record Fill(
      StoredQueue queue,
      @Nullable String tenant,
      Limit limit,
      double fullBytes,
      boolean isFull,
      boolean drops,
      double alarmBytes) {
    double fraction() {
      return isFull ? 1 : Math.min(1, queue.bytes() / fullBytes);
    }

    boolean needsAlarm() {
      return isFull || queue.bytes() >= alarmBytes;
    }

    boolean isOfBridge() {
      return QueueWatch.kindOf(queue) == LongQueue.Kind.BRIDGE;
    }

    /// Puts the bridges that need an alarm first, so that no number of clients can hide them. Then
    /// come the queues that refuse messages, and the others that need an alarm.
    double urgency() {
      if (!queue.isCollecting()) {
        return 0;
      }
      int forAlarm = isOfBridge() ? 4 : 1;
      return fraction() + (needsAlarm() ? forAlarm : 0) + (isFull && !drops ? 1 : 0);
    }
  }

  private record Bound(Limit limit, double fullBytes, boolean isFull, boolean drops) {
    /// Returns the bound that stops the queue first. Refusals count most, once they have begun.
    Bound orEarlier(Bound other) {
      boolean refuses = isFull && !drops;
      boolean otherRefuses = other.isFull && !other.drops;
      return (refuses == otherRefuses ? other.fullBytes < fullBytes : otherRefuses) ? other : this;
    }
  }

  Fill fillOf(StoredQueue queue) {
    TenantRoom tenant = tenants.apply(queue);
    Bound shared = storeBound(queue);
    if (tenant != null) {
      shared = shared.orEarlier(bound(queue, Limit.TENANT, tenant.roomBytes, tenant.evicts));
    }
    Bound own = ownBound(queue);
    double ownAlarmBytes =
        store.hasQueueLimits()
            ? own.fullBytes * ALARM_OF_LIMIT
            : Math.min(bytesOf(alarmMessages, queue), (double) alarmBytes);
    Bound first = shared.orEarlier(own);
    return new Fill(
        queue,
        tenant == null ? null : tenant.name,
        first.limit,
        Math.max(first.fullBytes, (double) queue.bytes()),
        first.isFull,
        first.drops,
        Math.min(shared.fullBytes * ALARM_OF_ROOM, ownAlarmBytes));
  }

  /// With `drop-oldest`, a queue can use all of `limits.store-bytes`, but not all of the disk.
  private Bound storeBound(StoredQueue queue) {
    boolean drops = !store.rejectWhenFull();
    long room = drops ? diskRoomBytes : roomBytes;
    double fullBytes = StateSizes.fullBytes(queue.bytes(), room);
    var bound =
        new Bound(
            Limit.ROOM, fullBytes, queue.bytes() >= fullBytes || room < bytesOf(1, queue), false);
    return drops ? bound.orEarlier(bound(queue, Limit.STORE, roomBytes, true)) : bound;
  }

  private Bound ownBound(StoredQueue queue) {
    boolean drops = !store.rejectWhenFull();
    long messages = store.queueMessages();
    return new Bound(Limit.MESSAGES, bytesOf(messages, queue), queue.messages() >= messages, drops)
        .orEarlier(bound(queue, Limit.BYTES, store.queueBytes() - queue.bytes(), drops));
  }

  private static Bound bound(StoredQueue queue, Limit limit, long leftBytes, boolean drops) {
    return new Bound(
        limit, (double) queue.bytes() + leftBytes, leftBytes < bytesOf(1, queue), drops);
  }

  /// The size of this many average messages of a queue.
  private static double bytesOf(long messages, StoredQueue queue) {
    return queue.bytes() * ((double) messages / queue.messages());
  }
}
