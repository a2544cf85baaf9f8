package io.relais.api;

import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_NULL;

import com.fasterxml.jackson.annotation.JsonInclude;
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
/// @param announcedName null: nobody has renamed it
/// @param status that of the main value that needs a person most, or else its availability
/// @param problem why its availability cannot be read
/// @param batteryLow whether it reports a low battery, or a charge of at most 20 %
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
    List<Entity> entities,
    @JsonInclude(NON_NULL) @Nullable String announcedName,
    @JsonInclude(NON_NULL) @Nullable String room,
    @JsonInclude(NON_NULL) @Nullable Boolean hidden,
    @JsonInclude(NON_NULL) @Nullable ValueStatus status,
    @JsonInclude(NON_NULL) @Nullable String problem,
    @JsonInclude(NON_NULL) @Nullable Boolean batteryLow) {
  public DiscoveredDevice(
      String id,
      String name,
      String model,
      Availability availability,
      @Nullable Instant lastSeen,
      boolean silentSinceStart,
      @Nullable String clientId,
      boolean ghost,
      boolean detached,
      List<Entity> entities,
      @Nullable String announcedName,
      @Nullable String room,
      @Nullable Boolean hidden,
      @Nullable ValueStatus status,
      @Nullable String problem) {
    this(
        id,
        name,
        model,
        availability,
        lastSeen,
        silentSinceStart,
        clientId,
        ghost,
        detached,
        entities,
        announcedName,
        room,
        hidden,
        status,
        problem,
        null);
  }

  public DiscoveredDevice(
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
    this(
        id,
        name,
        model,
        availability,
        lastSeen,
        silentSinceStart,
        clientId,
        ghost,
        detached,
        entities,
        null,
        null,
        null,
        null,
        null);
  }

  public enum Availability {
    @JsonProperty("online")
    ONLINE,
    @JsonProperty("offline")
    OFFLINE,
    @JsonProperty("unknown")
    UNKNOWN,
    @JsonProperty("asleep")
    ASLEEP
  }

  /// One of its values. The most telling ones come first.
  ///
  /// @param topic empty: it reports no state, like a button
  /// @param deviceClass as in Home Assistant, like `temperature` or `door`
  /// @param minor whether it is a setting or a diagnostic
  /// @param binary whether the value is true for on and false for off. The history has 1 and 0
  /// @param readable false: Relais does not understand its template
  /// @param recordable whether the history of the device takes it. It takes no settings
  /// @param value null: there is none, or the caller may not subscribe
  /// @param history where a data rule stores it; null: none does
  /// @param id unique within its device
  /// @param problem why it has no value
  /// @param alarms the titles of those that are active for it
  /// @param control null: it takes no commands, or the caller may not send them
  /// @param nameTerms the English terms in `name` that Relais chose, like `Switch` in `Switch 2`. A
  ///   client may translate them. The rest of the name comes from the device
  /// @param stateClass as in Home Assistant, like `total_increasing` for a meter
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
      @Nullable StoredField history,
      @JsonInclude(NON_NULL) @Nullable String id,
      @JsonInclude(NON_NULL) @Nullable ValueStatus status,
      @JsonInclude(NON_NULL) @Nullable Instant updatedAt,
      @JsonInclude(NON_NULL) @Nullable String problem,
      @JsonInclude(NON_NULL) @Nullable List<String> alarms,
      @JsonInclude(NON_NULL) @Nullable DeviceControl control,
      @JsonInclude(NON_NULL) @Nullable List<String> nameTerms,
      @JsonInclude(NON_NULL) @Nullable String stateClass) {
    public Entity(
        String name,
        String topic,
        @Nullable String unit,
        String deviceClass,
        boolean minor,
        boolean binary,
        boolean readable,
        boolean recordable,
        @Nullable JsonNode value,
        @Nullable StoredField history,
        @Nullable String id,
        @Nullable ValueStatus status,
        @Nullable Instant updatedAt,
        @Nullable String problem,
        @Nullable List<String> alarms,
        @Nullable DeviceControl control) {
      this(
          name,
          topic,
          unit,
          deviceClass,
          minor,
          binary,
          readable,
          recordable,
          value,
          history,
          id,
          status,
          updatedAt,
          problem,
          alarms,
          control,
          null,
          null);
    }

    public Entity(
        String name,
        String topic,
        @Nullable String unit,
        String deviceClass,
        boolean minor,
        boolean binary,
        boolean readable,
        boolean recordable,
        @Nullable JsonNode value,
        @Nullable StoredField history) {
      this(
          name,
          topic,
          unit,
          deviceClass,
          minor,
          binary,
          readable,
          recordable,
          value,
          history,
          null,
          null,
          null,
          null,
          null,
          null);
    }
  }
}
