package io.relais.api;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The commands that an operator can send to an entity of a discovered device, such as a switch or
/// dimmer. A discovery message can name any topic, so Relais sends commands only after they have
/// been confirmed.
///
/// @param commands The messages that each action publishes. An action can have several. The `level`
///   action is shown with 50% as an example.
/// @param fingerprint A hash of the commands, which changes whenever a topic or payload changes. To
///   confirm the commands, send it as `confirm` with a command.
/// @param confirmed Whether the commands with this fingerprint have been confirmed.
/// @param sharedWith The names of up to five other devices that use one of the same command topics.
public record DeviceControl(
    List<Sent> commands, String fingerprint, boolean confirmed, List<String> sharedWith) {
  /// An action that a control can perform.
  public enum Action {
    /// Switches the entity on.
    @JsonProperty("on")
    ON,
    /// Switches the entity off.
    @JsonProperty("off")
    OFF,
    /// Presses a button.
    @JsonProperty("press")
    PRESS,
    /// Opens a cover.
    @JsonProperty("open")
    OPEN,
    /// Stops a moving cover.
    @JsonProperty("stop")
    STOP,
    /// Closes a cover.
    @JsonProperty("close")
    CLOSE,
    /// Sets a percentage, such as a brightness or position.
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

  /// A command for an entity of a discovered device. Accepted by `POST
  /// /api/v1/discovery/devices/{device}/commands`.
  ///
  /// @param entity The ID of the entity to control.
  /// @param action The action to perform, which must be one that the entity's control offers.
  /// @param level The level in percent, from 0 to 100, or from 1 to 100 for a brightness. Required
  ///   for the `level` action, and must otherwise be null or omitted.
  /// @param confirm The `fingerprint` of the entity's control, to confirm that a person has
  ///   reviewed its commands. If null or omitted, the request fails with status 409 unless the
  ///   commands are already confirmed.
  public record Request(
      String entity, Action action, @Nullable Integer level, @Nullable String confirm) {}
}
