package io.relais.broker;

import io.relais.broker.access.Client;
import io.relais.storage.StoredSubscription;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Kept for compatibility with release 5b12257.
///
/// @deprecated use [io.relais.broker.view.ClientSubscriptions]
@Deprecated
public record Standing(
    String clientId, @Nullable Client client, List<StoredSubscription> subscriptions) {}
