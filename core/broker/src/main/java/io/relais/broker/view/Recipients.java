package io.relais.broker.view;

import io.relais.protocol.SubscriptionFilter;
import io.relais.storage.StoredSubscription;
import java.util.List;

/// Who would get a message on a topic.
///
/// @param sessions with their subscriptions that match, at most [#SESSIONS_MAX]
/// @param sessionCount how many there are in all
/// @param groups shared subscriptions; one member of each group gets the message
public record Recipients(
    List<Recipient> sessions, int sessionCount, List<SubscriptionFilter> groups) {
  public static final int SESSIONS_MAX = 100;

  /// @param connected whether the client is connected now
  public record Recipient(
      String clientId, List<StoredSubscription> subscriptions, boolean connected) {}
}
