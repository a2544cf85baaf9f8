package io.relais.broker.view;

import io.relais.broker.access.Client;
import io.relais.storage.StoredSubscription;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The subscriptions of one client.
///
/// @param client the client's identity, or null if the client is offline and only its ID is known
public record ClientSubscriptions(
    String clientId, @Nullable Client client, List<StoredSubscription> subscriptions) {}
