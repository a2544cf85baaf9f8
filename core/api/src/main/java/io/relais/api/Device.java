package io.relais.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What is known about a client ID, also if it has no session.
///
/// @param lastSeen when its last packet arrived. Like address, username and node, it comes from the
///   latest accepted connection; null: none is remembered
/// @param reason why it left or, in the state `refused`, why it was refused
/// @param duplicate whether two devices seem to use this ID, and disconnect each other
/// @param refusedLogin the latest one with this ID. It may come from somebody else
/// @param refusedMessage or a subscription, with the reason `subscription-not-authorized` or
///   `subscription-refused`
/// @param connections the latest ones, newest first
/// @param values the latest sampled message of each topic, newest first. A list of devices has only
///   the first
/// @param missing nodes that did not answer a call for this one device; null: none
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

  public enum State {
    @JsonProperty("connected")
    CONNECTED,
    @JsonProperty("offline")
    OFFLINE,
    /// Nothing is known but a refused login.
    @JsonProperty("refused")
    REFUSED
  }

  /// @param endedAt null, like the reason, while it is open
  public record Connection(
      Instant connectedAt,
      @Nullable Instant endedAt,
      @Nullable String reason,
      String address,
      @Nullable String username,
      String node) {}

  /// @param topic null for a login
  /// @param detail for example the rule that decided; null for viewers
  public record Refusal(
      Instant time,
      String address,
      @Nullable String topic,
      String reason,
      @Nullable String detail) {}

  /// @param payload its beginning; null, like the encoding, if the caller may not subscribe
  /// @param mayBeOutdated whether the device has since published more than Relais has sampled
  /// @param payloadBytes its full size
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
