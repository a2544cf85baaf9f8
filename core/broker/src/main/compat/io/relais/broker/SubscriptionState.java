package io.relais.broker;

import io.relais.storage.StoredSubscription;

/// Kept for compatibility with release 5b12257.
///
/// @deprecated use [io.relais.broker.view.SubscriptionState]
@Deprecated
public record SubscriptionState(String clientId, StoredSubscription subscription) {}
