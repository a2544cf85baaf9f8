package io.relais.storage;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// A snapshot of a stored session.
///
/// @param owner the node to which the client is connected, or null if the client is offline
/// @param expirySeconds the session expiry interval, which starts when the connection ends, or
///   [Command#NEVER]
/// @param endsAtMillis when the session ends unless the client reconnects, on the store's clock, or
///   0 for never
/// @param queuedMessages the number of queued messages, including messages in flight
public record KeptSession(
    String clientId,
    boolean persistent,
    @Nullable String owner,
    long expirySeconds,
    long endsAtMillis,
    List<StoredSubscription> subscriptions,
    int queuedMessages,
    long queuedBytes,
    boolean hasWill) {}
