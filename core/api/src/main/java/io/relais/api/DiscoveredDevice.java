package io.relais.api;

import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_NULL;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/// A device that is announced through Home Assistant discovery, Tasmota discovery or Homie, either
/// by itself or by a gateway such as Zigbee2MQTT, or that is defined as a [CustomDevice]. Returned
/// by `GET /api/v1/discovery/devices` and `GET /api/v1/discovery/devices/{device}`.
///
/// @param id The device ID, such as `ha:pump`. It is not an MQTT client ID.
/// @param name The name that an operator has given the device, or else the name that it announces.
/// @param model The model that the device announces.
/// @param availability Whether the device is online.
/// @param lastSeen When the device's last value arrived. Null if no value is known.
/// @param silentSinceStart Whether the device's last value arrived before the responding node
///   started. False if no value is known.
/// @param clientId The ID of the MQTT client that publishes the device's messages, which can be a
///   gateway. Null if it is unknown.
/// @param ghost Whether the device is still announced, but has been silent for longer than
///   `admin.ghost-after` (seven days by default). A device that is connected and reports itself as
///   online is never a ghost.
/// @param detached Whether the device now announces different topics or value templates than its
///   data rule ([RuleDefinition]) uses, so that the rule no longer records the device's values.
/// @param entities The device's values and controls, most important first.
/// @param announcedName The name that the device announces. Null if it is the same as `name`.
/// @param room The room that an operator has chosen, or else the room that the device suggests.
///   Null if the device has no room.
/// @param hidden Whether an operator has hidden the device.
/// @param status The overall status of the device. This is the most urgent problem among its main
///   entities (those that are not `minor`), or a hazard that any entity reports. If there is no
///   such problem, the status follows from `availability`.
/// @param problem Why the device's availability cannot be read, or which recorded values it no
///   longer announces. Null if there is no problem, or the caller lacks the `operator` role or the
///   `subscribe:read` scope.
/// @param batteryLow Whether the device reports a low battery, or a charge of 20% or less.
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
    boolean hidden,
    ValueStatus status,
    @JsonInclude(NON_NULL) @Nullable String problem,
    boolean batteryLow) {

  /// Whether a discovered device is online, judging by its availability topics and recent messages.
  public enum Availability {
    /// The device reports that it is online, or has sent a value recently.
    @JsonProperty("online")
    ONLINE,
    /// The device is reported offline, or all of its values have expired, or its last availability
    /// message is too old to be trusted.
    @JsonProperty("offline")
    OFFLINE,
    /// Nothing shows whether the device is online.
    @JsonProperty("unknown")
    UNKNOWN,
    /// The device is in deep sleep. It counts as offline after 25 hours.
    @JsonProperty("asleep")
    ASLEEP
  }

  /// An entity: one value or control of a [DiscoveredDevice], such as a temperature or a switch.
  ///
  /// @param name The display name of the entity.
  /// @param topic The topic on which the entity reports its state. Empty if it reports no state, as
  ///   with a button.
  /// @param unit The unit of the value, such as `°C`. Null if it has no unit.
  /// @param deviceClass The Home Assistant device class, such as `temperature` or `door`. Empty if
  ///   there is none.
  /// @param minor Whether the entity is a setting or a diagnostic, rather than a main value.
  /// @param binary Whether the value is a boolean, with true for on and false for off. Relais
  ///   records such a value as 1 or 0.
  /// @param readable Whether Relais can read the value. False if Relais does not support the value
  ///   template or the topic that the device announces.
  /// @param recordable Whether Relais includes this value when it records the device's values as
  ///   time series. Entities that are settings of the device are never included.
  /// @param value The current value: a number, string or boolean. Null if no value is known, or the
  ///   caller lacks the `operator` role or the `subscribe:read` scope.
  /// @param history The measurement, field and tags under which a data rule ([RuleDefinition])
  ///   records the value in the history. Null if no rule records it.
  /// @param id The entity ID, which is unique within the device.
  /// @param status Whether the value is current or needs attention, for example because it is stale
  ///   or its device is offline.
  /// @param updatedAt When the value last arrived. Null if no value has arrived.
  /// @param problem Why the entity has no value, or why its commands cannot be used. Null if there
  ///   is no problem, or the explanation could reveal a payload that the caller may not see.
  /// @param alarms The titles of the active alarms on the value.
  /// @param control The commands that the entity accepts. Null if it has no usable commands, or the
  ///   caller lacks the `operator` role or the `publish:write` scope.
  /// @param nameTerms The English terms in `name` that Relais chose, such as `Switch` in `Switch
  ///   2`. A user interface may translate these terms. The rest of the name comes from the device.
  /// @param stateClass The Home Assistant state class, such as `total_increasing` for a meter. Null
  ///   if the device announces no state class.
  /// @param recorded The value as the history stores it and as alarms compare it. Null unless a
  ///   user has changed its scale, offset or unit in the data rule.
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
      String id,
      ValueStatus status,
      @JsonInclude(NON_NULL) @Nullable Instant updatedAt,
      @JsonInclude(NON_NULL) @Nullable String problem,
      List<String> alarms,
      @JsonInclude(NON_NULL) @Nullable DeviceControl control,
      List<String> nameTerms,
      @JsonInclude(NON_NULL) @Nullable String stateClass,
      @JsonInclude(NON_NULL) @Nullable Recorded recorded) {}

  /// The value of an [Entity] after the conversion by its data rule ([RuleDefinition]).
  ///
  /// @param value The converted value. Null unless the entity's `value` is a number.
  /// @param unit The unit in the data rule. Null if it has none.
  public record Recorded(@Nullable Double value, @Nullable String unit) {}
}
