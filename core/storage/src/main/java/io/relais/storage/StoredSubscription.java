package io.relais.storage;

import io.relais.protocol.SubscriptionFilter;
import org.jspecify.annotations.Nullable;

/// A subscription with its options, as it is stored.
///
/// @param id the subscription identifier, or 0 if there is none
public record StoredSubscription(
    SubscriptionFilter filter,
    int qos,
    boolean noLocal,
    boolean retainAsPublished,
    int retainHandling,
    int id) {

  /// Returns this subscription with the filter object of the subscription that it replaces. Maps
  /// keep their old key, so the filter would otherwise be in memory twice.
  ///
  /// @param before the subscription with an equal filter, or null if there is none
  public StoredSubscription replacing(@Nullable StoredSubscription before) {
    return before == null
        ? this
        : new StoredSubscription(
            before.filter, qos, noLocal, retainAsPublished, retainHandling, id);
  }
}
