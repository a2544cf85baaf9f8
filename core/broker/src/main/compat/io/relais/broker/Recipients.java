package io.relais.broker;

import io.relais.protocol.SubscriptionFilter;
import io.relais.storage.StoredSubscription;
import java.util.List;

/// Kept for compatibility with release 5b12257.
///
/// @deprecated use [io.relais.broker.view.Recipients]
@Deprecated
public record Recipients(
    List<Recipient> sessions, int sessionCount, List<SubscriptionFilter> groups) {
  public record Recipient(
      String clientId, List<StoredSubscription> subscriptions, boolean connected) {}

  public int count() {
    return sessionCount + groups.size();
  }
}
