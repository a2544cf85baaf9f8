package io.relais.broker.view;

import io.relais.protocol.SubscriptionFilter;
import io.relais.storage.StoredSubscription;
import java.util.List;

/// The subscribers that would get a message on a topic.
///
/// @param sessions up to [#SESSIONS_MAX] sessions, with their matching subscriptions
/// @param sessionCount the total number of matching sessions
/// @param groups the matching shared subscriptions. One member of each group gets the message
public record Recipients(
    List<Recipient> sessions, int sessionCount, List<SubscriptionFilter> groups) {
  public static final int SESSIONS_MAX = 100;

  /// @param connected whether the client is connected now
  /// @param deniedOffline whether the client is offline, and its last login may not read the topic
  public record Recipient(
      String clientId,
      List<StoredSubscription> subscriptions,
      boolean connected,
      boolean deniedOffline) {}
}
