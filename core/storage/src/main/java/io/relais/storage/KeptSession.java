package io.relais.storage;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// A stored session at one moment.
///
/// @param owner the node that the client is connected to; null: it is not connected
/// @param expirySeconds starts when the connection ends; [Command#NEVER]: never
/// @param endsAtMillis when the session ends if the client does not return, in log time; 0: never
/// @param queuedMessages includes messages in flight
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
