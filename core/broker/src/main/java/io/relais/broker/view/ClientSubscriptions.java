package io.relais.broker.view;

import io.relais.broker.access.Client;
import io.relais.storage.StoredSubscription;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The subscriptions of one client.
///
/// @param client its identity; null: it is not connected, and only its id is known
public record ClientSubscriptions(
    String clientId, @Nullable Client client, List<StoredSubscription> subscriptions) {}
