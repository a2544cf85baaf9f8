package io.relais.api;

import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_NULL;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The definition of a device that sends no discovery messages, such as a home-made sensor.
/// Accepted by `PUT /api/v1/discovery/custom/{key}`. The device is then listed as a
/// [DiscoveredDevice] with the ID `custom:KEY`. All topics are those that an operator sees, so a
/// tenant's topics begin with its mount point.
///
/// @param name The display name of the device.
/// @param room The room of the device. If null or omitted, it has none.
/// @param entities The device's values and controls: 1 to 200.
/// @param availability The topic on which the device reports whether it is online, usually that of
///   its will. If null or omitted, Relais judges by the device's values.
/// @param expireAfterSeconds For how many seconds the values stay valid without a message. The
///   device is then offline. If null or omitted, the values never expire.
@JsonInclude(NON_NULL)
public record CustomDevice(
    String name,
    @Nullable String room,
    List<Entity> entities,
    @Nullable Availability availability,
    @Nullable Integer expireAfterSeconds) {

  /// What an entity of a [CustomDevice] is.
  public enum Kind {
    /// A number or a string that the device reports.
    @JsonProperty("value")
    VALUE,
    /// A state that the device reports as on or off.
    @JsonProperty("binary")
    BINARY,
    /// A control that turns something on and off.
    @JsonProperty("switch")
    SWITCH,
    /// A control that sends a number.
    @JsonProperty("number")
    NUMBER,
    /// A control that sends one of several options.
    @JsonProperty("choice")
    CHOICE,
    /// A control that always sends the same payload.
    @JsonProperty("button")
    BUTTON
  }

  /// One value or control of a [CustomDevice].
  ///
  /// @param id The entity ID: 1 to 64 letters, digits, `_` and `-`. Tiles refer to it, so keep it
  ///   when you edit the device.
  /// @param kind What the entity is.
  /// @param name The display name of the entity.
  /// @param topic The topic on which the device reports the value. Required for `value` and
  ///   `binary`. If null or omitted, a control shows no state.
  /// @param template The Jinja template that extracts the value, such as `{{ value_json.temp }}`.
  ///   If null or omitted, the value is the whole payload.
  /// @param unit The unit of a `value` or a `number`, such as `°C`. If null or omitted, it has
  ///   none.
  /// @param deviceClass The Home Assistant device class, such as `temperature` or `door`, which
  ///   selects the icon and the words for on and off. If null or omitted, it has none.
  /// @param commandTopic The topic to which a control publishes. Required for controls, and must
  ///   otherwise be null or omitted.
  /// @param commandTemplate The Jinja template that makes a command's payload from `value`, such as
  ///   `{"speed": {{ value }}}`. If null or omitted, the payload is the value.
  /// @param payloadOn What a `binary` or a `switch` reports and sends for on, and what a `button`
  ///   sends. If null or omitted, it is `ON`, or `PRESS` for a button.
  /// @param payloadOff What a `binary` or a `switch` reports and sends for off. If null or omitted,
  ///   it is `OFF`.
  /// @param min The smallest value of a `number`. If null or omitted, it is 0.
  /// @param max The largest value of a `number`. If null or omitted, it is 100.
  /// @param options The 1 to 50 options of a `choice`. Must otherwise be null or omitted.
  /// @param retain Whether commands are retained, so that a sleeping device gets them when it
  ///   connects. If null or omitted, it is false.
  @JsonInclude(NON_NULL)
  public record Entity(
      String id,
      Kind kind,
      String name,
      @Nullable String topic,
      @Nullable String template,
      @Nullable String unit,
      @Nullable String deviceClass,
      @Nullable String commandTopic,
      @Nullable String commandTemplate,
      @Nullable String payloadOn,
      @Nullable String payloadOff,
      @Nullable Double min,
      @Nullable Double max,
      @Nullable List<String> options,
      @Nullable Boolean retain) {}

  /// How a [CustomDevice] reports whether it is online.
  ///
  /// @param topic The availability topic.
  /// @param online The payload for online. If null or omitted, it is `online`.
  /// @param offline The payload for offline. If null or omitted, it is `offline`.
  @JsonInclude(NON_NULL)
  public record Availability(String topic, @Nullable String online, @Nullable String offline) {}

  /// A [CustomDevice] with its key. Listed by `GET /api/v1/discovery/custom`, and proposed by `POST
  /// /api/v1/discovery/proposal`.
  ///
  /// @param key The key of the device: 1 to 64 letters, digits, `_` and `-`.
  /// @param definition The definition of the device.
  public record Entry(String key, CustomDevice definition) {}

  /// A topic and its last message. Listed by `GET /api/v1/discovery/topics`, and accepted by `POST
  /// /api/v1/discovery/proposal`.
  ///
  /// @param topic The topic.
  /// @param payload The payload as text. In a list, it is cut after 512 bytes. If null or omitted
  ///   in a request, Relais uses the last message that it knows.
  public record Sample(String topic, @Nullable String payload) {}
}
