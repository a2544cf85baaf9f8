package io.relais.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import org.jspecify.annotations.Nullable;

/// A request to explain what would happen to a message, without publishing it. Accepted by `POST
/// /api/v1/explain/publish`.
///
/// @param clientId The client ID of the publisher. If this client is connected and `username`,
///   `address` and `listener` are all omitted, Relais takes these three values from its connection.
///   If null or omitted, no particular client ID is assumed.
/// @param username The user name of the publisher. If null or omitted, the publisher is anonymous,
///   unless the value is taken from the connected client that `clientId` names.
/// @param address The IPv4 or IPv6 address of the publisher. If null or omitted, Relais assumes the
///   loopback address, unless the value is taken from the connected client that `clientId` names.
/// @param topic The topic of the message, without wildcards. If null or omitted, the request is
///   rejected.
/// @param qos The QoS level: 0, 1 or 2. If null or omitted, the default is 0.
/// @param retain Whether the message has the retain flag. If null or omitted, the default is false.
/// @param listener The name of the publisher's listener. If null or omitted, Relais assumes the
///   first listener, unless the value is taken from the connected client that `clientId` names.
/// @param recipientsOnly Whether to explain only who would receive a message on exactly this topic,
///   without a publisher, rewrite rules or the publisher's permissions. If null or omitted, the
///   default is false.
public record ExplainPublish(
    @Nullable String clientId,
    @Nullable String username,
    @Nullable String address,
    @Nullable String topic,
    @Nullable Integer qos,
    @Nullable Boolean retain,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String listener,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Boolean recipientsOnly) {
  /// Creates a request with `listener` and `recipientsOnly` set to null.
  public ExplainPublish(
      @Nullable String clientId,
      @Nullable String username,
      @Nullable String address,
      @Nullable String topic,
      @Nullable Integer qos,
      @Nullable Boolean retain) {
    this(clientId, username, address, topic, qos, retain, null, null);
  }
}
