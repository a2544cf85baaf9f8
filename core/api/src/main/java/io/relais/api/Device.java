package io.relais.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The recent activity of a client ID, even if it has no session. Returned by `GET /api/v1/devices`
/// and `GET /api/v1/devices/{clientId}`. Each node keeps this activity in memory, and loses it on
/// restart. For devices that announce themselves through discovery messages, see
/// [DiscoveredDevice].
///
/// @param clientId The client ID. Refused logins with an empty or unknown client ID share the entry
///   `(no client ID)`.
/// @param state Whether the device is connected, is offline, or is known only from refused logins.
/// @param lastSeen When the last packet of the latest accepted connection arrived. Null if no
///   connection is remembered.
/// @param address The client address of the latest accepted connection. Null if no connection is
///   remembered.
/// @param username The user name of the latest accepted connection. Null if the client was
///   anonymous, or no connection is remembered.
/// @param node The name of the node that accepted the latest connection. Null if no connection is
///   remembered.
/// @param reason Why the latest connection ended or, in the `refused` state, why the login was
///   refused. Examples are `connection-lost` and `keep-alive-timeout`. Null if the device is
///   connected, or the reason is unknown.
/// @param duplicate Whether two devices seem to share this client ID and disconnect each other.
///   True if the session was taken over at least four times in the last two minutes.
/// @param refusedLogin The latest refused login with this client ID, which may have come from a
///   different device. Null if none is remembered.
/// @param refusedMessage A recently refused message or subscription of this client. For a
///   subscription, its `reason` is `subscription-not-authorized` or `subscription-refused`. Null if
///   no such refusal is remembered.
/// @param connections Up to six of the most recent accepted connections, newest first.
/// @param values The latest known message on each of up to 32 topics that the device has published
///   to, newest first. Relais samples the messages, so newer ones may exist. In a list of devices,
///   only the newest message is included.
/// @param missing The names of the cluster nodes that did not respond to a request for this device.
///   Null if all nodes responded, and in a list of devices.
public record Device(
    String clientId,
    State state,
    @Nullable Instant lastSeen,
    @Nullable String address,
    @Nullable String username,
    @Nullable String node,
    @Nullable String reason,
    boolean duplicate,
    @Nullable Refusal refusedLogin,
    @Nullable Refusal refusedMessage,
    List<Connection> connections,
    List<Value> values,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable List<String> missing) {

  /// The connection state of a device.
  public enum State {
    /// The device is connected.
    @JsonProperty("connected")
    CONNECTED,
    /// The device was accepted earlier, and is not connected now.
    @JsonProperty("offline")
    OFFLINE,
    /// Nothing is known about the device except a refused login.
    @JsonProperty("refused")
    REFUSED
  }

  /// An accepted connection of a device.
  ///
  /// @param connectedAt When the connection was opened.
  /// @param endedAt When the connection ended. Null if it is still open.
  /// @param reason Why the connection ended: `client-disconnected`, `connection-lost`, `banned`, or
  ///   the name of an MQTT reason code, such as `session-taken-over`. Null if it is still open.
  /// @param address The client's network address and port.
  /// @param username The user name. Null if the client was anonymous.
  /// @param node The name of the node that accepted the connection.
  public record Connection(
      Instant connectedAt,
      @Nullable Instant endedAt,
      @Nullable String reason,
      String address,
      @Nullable String username,
      String node) {}

  /// A login, published message or subscription of an MQTT client that Relais refused.
  ///
  /// @param time When Relais refused the request.
  /// @param address The client's network address.
  /// @param topic The topic of the message, or the topic filter of the subscription. Null for a
  ///   login.
  /// @param reason Why Relais refused the request. This is the name of an MQTT reason code, such as
  ///   `not-authorized`, or one of three other values: `handshake-failed` (a handshake before the
  ///   MQTT login failed, such as the TLS handshake), `subscription-not-authorized` (the client
  ///   lacks permission for the topic filter) or `subscription-refused` (another cause, such as an
  ///   invalid topic filter).
  /// @param detail An explanation of the refusal, such as the access rule that denied the request.
  ///   Null if there is no explanation, or if the API caller may not see it. To see the
  ///   explanation, the caller needs the `operator` role. An API key with scopes also needs
  ///   `users:read` for a refused login, or `authorization:read` for a refused message or
  ///   subscription.
  /// @param listener The name of the client's listener. Null if it is unknown.
  public record Refusal(
      Instant time,
      String address,
      @Nullable String topic,
      String reason,
      @Nullable String detail,
      @Nullable String listener) {}

  /// The latest known message that a device published on a topic. Relais keeps only a sample of
  /// each device's messages, so a newer message may exist.
  ///
  /// @param topic The topic.
  /// @param time When the message arrived.
  /// @param payload Up to the first 512 bytes of the payload, encoded as `encoding` specifies. Null
  ///   if the caller lacks the `operator` role or the `subscribe:read` scope.
  /// @param encoding The encoding of `payload`: `text` or `base64`. Null if the caller may not see
  ///   the payload.
  /// @param payloadBytes The size of the whole payload, in bytes.
  /// @param mayBeOutdated Whether the device has since published messages that Relais did not
  ///   sample, so that a newer value may exist.
  public record Value(
      String topic,
      Instant time,
      @Nullable String payload,
      @Nullable Encoding encoding,
      int payloadBytes,
      boolean mayBeOutdated) {}

  public Device {
    connections = List.copyOf(connections);
    values = List.copyOf(values);
  }
}
