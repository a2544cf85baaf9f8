package io.relais.broker.view;

import io.relais.storage.StoredSubscription;

/// A subscription and the client that made it.
public record SubscriptionState(String clientId, StoredSubscription subscription) {}
