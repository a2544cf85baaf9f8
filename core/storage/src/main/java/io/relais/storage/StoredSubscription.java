package io.relais.storage;

import io.relais.protocol.SubscriptionFilter;

/// A subscription with its options, as it is stored.
///
/// @param id the subscription identifier, or 0 if there is none
public record StoredSubscription(
    SubscriptionFilter filter,
    int qos,
    boolean noLocal,
    boolean retainAsPublished,
    int retainHandling,
    int id) {}
