package io.relais.api;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/// A session that outlives its connection.
///
/// @param expirySeconds after the connection ends; null: never
/// @param endsAt null: not as long as the client is connected, or never
/// @param queuedMessages with those in flight
/// @param will whether a will waits
/// @param node to which the client is connected; null: it is offline
public record KeptSession(
    String clientId,
    boolean connected,
    @Nullable Long expirySeconds,
    @Nullable Instant endsAt,
    int subscriptions,
    int queuedMessages,
    long queuedBytes,
    boolean will,
    @Nullable String node) {
  /// As in release 5b12257.
  public KeptSession(
      String clientId,
      boolean connected,
      @Nullable Long expirySeconds,
      @Nullable Instant endsAt,
      int subscriptions,
      int queuedMessages,
      long queuedBytes,
      boolean will) {
    this(
        clientId,
        connected,
        expirySeconds,
        endsAt,
        subscriptions,
        queuedMessages,
        queuedBytes,
        will,
        null);
  }
}
