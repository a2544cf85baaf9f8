package io.relais.api;

import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_NULL;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The commands that an operator can send to an entity of a [DiscoveredDevice], such as a switch or
/// dimmer. A discovery message can name any command topic, even that of another device, so Relais
/// sends the commands only after an operator has confirmed their topics and payloads.
///
/// @param commands The MQTT messages that each action publishes. One action can publish several
///   messages. For the `level` action, the list shows the messages for 50% as an example.
/// @param fingerprint A hash of the commands, which changes whenever a topic or payload changes. To
///   confirm the commands, send this hash in the `confirm` field of a command request.
/// @param confirmed Whether the commands with this fingerprint have been confirmed.
/// @param sharedWith The names of up to five other devices that use one of the same command topics.
/// @param input The values that a number or a choice of a [CustomDevice] accepts with the `level`
///   action. Null for other controls.
public record DeviceControl(
    List<Sent> commands,
    String fingerprint,
    boolean confirmed,
    List<String> sharedWith,
    @JsonInclude(NON_NULL) @Nullable Input input) {

  /// The values that a control accepts.
  ///
  /// @param min The smallest number. Null for a choice.
  /// @param max The largest number. Null for a choice.
  /// @param options The options of a choice. Empty for a number.
  public record Input(@Nullable Double min, @Nullable Double max, List<String> options) {}

  /// An action that an operator can perform on an entity of a [DiscoveredDevice], such as a switch
  /// or dimmer.
  public enum Action {
    /// Turns on a switch, light or similar entity.
    @JsonProperty("on")
    ON,
    /// Turns off a switch, light or similar entity.
    @JsonProperty("off")
    OFF,
    /// Presses a button.
    @JsonProperty("press")
    PRESS,
    /// Opens a cover, such as a blind or garage door.
    @JsonProperty("open")
    OPEN,
    /// Stops a moving cover, such as a blind or garage door.
    @JsonProperty("stop")
    STOP,
    /// Closes a cover, such as a blind or garage door.
    @JsonProperty("close")
    CLOSE,
    /// Sets a percentage, such as a brightness or position, or the value of a control with an
    /// `input`.
    @JsonProperty("level")
    LEVEL
  }

  /// An MQTT message that an action publishes. `POST /api/v1/discovery/devices/{device}/commands`
  /// returns the messages that it has published.
  ///
  /// @param action The action that publishes the message.
  /// @param topic The command topic.
  /// @param payload The payload, as text.
  /// @param qos The QoS level: 0, 1 or 2.
  /// @param retain Whether the message is published as a retained message.
  public record Sent(Action action, String topic, String payload, int qos, boolean retain) {}

  /// A command for an entity of a [DiscoveredDevice], such as a switch or dimmer. Accepted by `POST
  /// /api/v1/discovery/devices/{device}/commands`.
  ///
  /// @param entity The ID of the entity to control.
  /// @param action The action to perform, which must be listed in the entity's [DeviceControl].
  /// @param level The level in percent, from 0 to 100, or from 1 to 100 for a brightness. Required
  ///   for the `level` action of a control without an `input`, and must otherwise be null or
  ///   omitted.
  /// @param confirm The `fingerprint` from the entity's [DeviceControl]. Send it to confirm that a
  ///   person has reviewed the topics and payloads of the entity's commands. If null or omitted,
  ///   the request fails with status 409 unless the commands are already confirmed.
  /// @param value The number or option to send. Required for a control with an `input`, and must
  ///   otherwise be null or omitted.
  public record Request(
      String entity,
      Action action,
      @Nullable Integer level,
      @Nullable String confirm,
      @JsonInclude(NON_NULL) @Nullable String value) {}
}
