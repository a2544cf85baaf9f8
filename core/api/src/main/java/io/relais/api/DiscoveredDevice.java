package io.relais.api;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/// A device that has announced itself, or that a gateway like Zigbee2MQTT has announced.
///
/// @param lastSeen when its last value arrived; null: none is known
/// @param silentSinceStart whether that was before this node started
/// @param clientId the client that carries its messages
/// @param ghost whether it is still announced, but has long been silent
/// @param detached whether its topics have changed, so that a rule of its history gets no values
public record DiscoveredDevice(
    String id,
    String name,
    String model,
    Availability availability,
    @Nullable Instant lastSeen,
    boolean silentSinceStart,
    @Nullable String clientId,
    boolean ghost,
    boolean detached,
    List<Entity> entities) {
  public enum Availability {
    @JsonProperty("online")
    ONLINE,
    @JsonProperty("offline")
    OFFLINE,
    @JsonProperty("unknown")
    UNKNOWN
  }

  /// One of its values. The most telling ones come first.
  ///
  /// @param deviceClass as in Home Assistant, like `temperature` or `door`
  /// @param minor whether it is a setting or a diagnostic
  /// @param binary whether the value is true for on and false for off. The history has 1 and 0
  /// @param readable false: Relais does not understand its template
  /// @param recordable whether the history of the device takes it. It takes no settings
  /// @param value null: there is none, or the caller may not subscribe
  /// @param history where a data rule stores it; null: none does
  public record Entity(
      String name,
      String topic,
      @Nullable String unit,
      String deviceClass,
      boolean minor,
      boolean binary,
      boolean readable,
      boolean recordable,
      @Nullable JsonNode value,
      @Nullable StoredField history) {}
}
