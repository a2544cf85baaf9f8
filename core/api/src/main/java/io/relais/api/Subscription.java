package io.relais.api;

import org.jspecify.annotations.Nullable;

/// A subscription of a client.
///
/// @param filter as the client wrote it
/// @param subscriptionId of MQTT 5.0; null: none
/// @param node to which the client is connected; null: it is offline
public record Subscription(
    String clientId,
    String filter,
    int qos,
    boolean noLocal,
    boolean retainAsPublished,
    int retainHandling,
    @Nullable Integer subscriptionId,
    @Nullable String node) {
  /// As in release 5b12257.
  public Subscription(
      String clientId,
      String filter,
      int qos,
      boolean noLocal,
      boolean retainAsPublished,
      int retainHandling,
      @Nullable Integer subscriptionId) {
    this(clientId, filter, qos, noLocal, retainAsPublished, retainHandling, subscriptionId, null);
  }
}
