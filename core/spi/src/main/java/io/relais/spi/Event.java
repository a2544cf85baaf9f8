package io.relais.spi;

import org.jspecify.annotations.Nullable;

/// An event on this node, as reported by [Broker#onEvent]. Later releases can add event types, so
/// give a `switch` over events a `default` branch.
public sealed interface Event {
  /// A client has connected.
  ///
  /// @param client The client.
  record Connected(Client client) implements Event {}

  /// A client's connection has ended.
  ///
  /// @param client The client.
  /// @param cause Why the connection ended: `client-disconnected`, `connection-lost`, or the name
  ///   of an MQTT reason code, such as `keep-alive-timeout` or `session-taken-over`.
  record Disconnected(Client client, String cause) implements Event {}

  /// A client has subscribed. There is one event for each granted filter of a SUBSCRIBE packet, but
  /// none for the subscriptions of a resumed session.
  ///
  /// @param client The client.
  /// @param filter The topic filter.
  /// @param qos The granted QoS: 0, 1 or 2.
  record Subscribed(Client client, String filter, int qos) implements Event {}

  /// A client has unsubscribed. There is no event for subscriptions that end together with their
  /// session.
  ///
  /// @param client The client.
  /// @param filter The topic filter.
  record Unsubscribed(Client client, String filter) implements Event {}

  /// The broker has dropped a message instead of delivering it. There is no event for a message
  /// that an [Interceptor] refuses or fails to process.
  ///
  /// @param reason Why the message was dropped, as named in the metrics, such as `queue-full` or
  ///   `expired`.
  /// @param topic The topic of the message.
  /// @param clientId The ID of the client that missed the message, or the filter of the shared
  ///   subscription that missed it. Null if the message was dropped for all subscribers at once.
  /// @param sender The publisher's client ID, or null if no client published the message, as for
  ///   [Message#sender].
  /// @param qos The QoS of the delivery, or of the message if it was dropped for all subscribers:
  ///   0, 1 or 2.
  record Dropped(
      String reason, String topic, @Nullable String clientId, @Nullable String sender, int qos)
      implements Event {}
}
