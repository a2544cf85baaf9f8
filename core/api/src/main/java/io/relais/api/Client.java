package io.relais.api;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/// A client, connected or away.
///
/// @param username null: anonymous, or away
/// @param address null, like protocol, node, listener and connectedAt: away
/// @param protocol `3.1`, `3.1.1` or `5.0`
/// @param sessionExpirySeconds null: never
/// @param queuedMessages that wait, without those in flight
/// @param messagesPerSecond that it published in the last five to ten seconds, refused ones too
/// @param bytesPerSecond of their payloads
public record Client(
    String clientId,
    @Nullable String username,
    @Nullable String address,
    @Nullable String protocol,
    boolean connected,
    @Nullable String node,
    int keepAliveSeconds,
    @Nullable Long sessionExpirySeconds,
    int subscriptions,
    long queuedMessages,
    int inFlightMessages,
    @Nullable String listener,
    @Nullable Instant connectedAt,
    boolean persistent,
    double messagesPerSecond,
    double bytesPerSecond) {
  /// As in release 5b12257.
  public Client(
      String clientId,
      @Nullable String username,
      @Nullable String address,
      @Nullable String protocol,
      boolean connected,
      @Nullable String node,
      int keepAliveSeconds,
      @Nullable Long sessionExpirySeconds,
      int subscriptions,
      long queuedMessages,
      int inFlightMessages,
      @Nullable String listener,
      @Nullable Instant connectedAt,
      boolean persistent) {
    this(
        clientId,
        username,
        address,
        protocol,
        connected,
        node,
        keepAliveSeconds,
        sessionExpirySeconds,
        subscriptions,
        queuedMessages,
        inFlightMessages,
        listener,
        connectedAt,
        persistent,
        0,
        0);
  }
}
