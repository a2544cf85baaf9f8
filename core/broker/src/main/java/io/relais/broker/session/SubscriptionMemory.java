package io.relais.broker.session;

import io.relais.broker.client.ClientMemory;
import io.relais.broker.client.SessionStatus;
import io.relais.broker.routing.SubscriptionTree;
import io.relais.protocol.SubscriptionFilter;
import io.relais.protocol.Topics;

/// Charges the subscriptions of a connected client to its [ClientMemory].
///
/// A request may have to wait for the store. So the request first reserves the most that its
/// subscriptions can need, and gives that back when it is answered. In between, each subscription
/// is charged as it is attached.
///
/// Owner: the session's loop.
public final class SubscriptionMemory {
  private static final int SUBSCRIPTION_BYTES = 200;
  // what a subscription with a group, a queue or a replay needs in addition
  private static final int GROUP_BYTES = 300;

  /// What stays of a subscription in the session's hash tables, which never shrink.
  private static final int SLOT_BYTES = 24;

  /// The heap of one filter in a request that has not been answered.
  private static final int REQUESTED_BYTES = 300;

  /// A request with fewer filters is not charged, so a client can always unsubscribe.
  private static final int CHARGED_FILTERS_MIN = 100;

  /// The most that a request reserves ahead of its filters.
  private static final int SPARE_BYTES_MAX = 32 << 10;

  private final ClientMemory.Account account;
  // Each stored subscription has the client ID in its key, which is copied on its way to the disk.
  private final long keyBytes;
  private final boolean isPersistent;
  private long reservedBytes;
  private long spareBytes; // the part of `reservedBytes` that no filter needs yet
  private int slots;

  SubscriptionMemory(SessionStatus session) {
    this.account = session.memory();
    this.keyBytes = 4L * Topics.heapBytes(session.clientId());
    this.isPersistent = session.isPersistent();
  }

  /// Reserves memory for a SUBSCRIBE or UNSUBSCRIBE until [#endRequest].
  ///
  /// @return false if there is no room
  public boolean reserveRequest(int filters) {
    return filters < CHARGED_FILTERS_MIN || reserve((long) REQUESTED_BYTES * filters);
  }

  /// Reserves memory for a new subscription until [#endRequest].
  ///
  /// @return false if there is no room
  boolean reserve(SubscriptionFilter filter) {
    return reserve(ownBytes(filter) + sharedBytes(filter));
  }

  /// A request with many filters reserves ahead, because each check adds up all memory budgets.
  private boolean reserve(long bytes) {
    long missing = bytes - spareBytes;
    if (missing > 0
        && !take(missing + Math.min(reservedBytes, SPARE_BYTES_MAX))
        && !take(missing)) {
      return false;
    }
    spareBytes -= bytes;
    return true;
  }

  private boolean take(long bytes) {
    if (!account.take(bytes)) {
      return false;
    }
    reservedBytes += bytes;
    spareBytes += bytes;
    return true;
  }

  public void endRequest() {
    account.charge(-reservedBytes);
    reservedBytes = 0;
    spareBytes = 0;
  }

  /// @param count the number of subscriptions, including the new one
  void onAttached(SubscriptionFilter filter, int count) {
    account.charge(ownBytes(filter) + (count > slots ? SLOT_BYTES : 0));
    account.share(sharedBytes(filter));
    slots = Math.max(slots, count);
  }

  void onDetached(SubscriptionFilter filter) {
    account.charge(-ownBytes(filter));
    account.share(-sharedBytes(filter));
  }

  /// The store already counts the strings of a persistent session's filters.
  private int ownBytes(SubscriptionFilter filter) {
    return SUBSCRIPTION_BYTES
        + (filter.group() == null ? 0 : GROUP_BYTES)
        + (isPersistent ? 0 : textBytes(filter));
  }

  private long sharedBytes(SubscriptionFilter filter) {
    return SubscriptionTree.heapBytesOf(filter.filter())
        + (isPersistent ? keyBytes + textBytes(filter) : 0);
  }

  private static int textBytes(SubscriptionFilter filter) {
    String group = filter.group();
    return Topics.heapBytes(filter.filter()) + (group == null ? 0 : Topics.heapBytes(group));
  }
}
