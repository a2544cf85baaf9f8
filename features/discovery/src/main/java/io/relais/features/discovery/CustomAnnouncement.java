package io.relais.features.discovery;

import static io.relais.rules.jinja.Template.quoted;
import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.relais.api.CustomDevice;
import io.relais.api.CustomDevice.Kind;
import io.relais.api.DeviceControl;
import io.relais.api.DeviceControl.Action;
import io.relais.api.DiscoveredDevice.Availability;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Translates a valid [CustomDevice] to what discovery messages would say about it.
final class CustomAnnouncement {
  static final double DEFAULT_MIN = 0;
  static final double DEFAULT_MAX = 100;

  private CustomAnnouncement() {}

  static DeviceAnnouncement of(String key, CustomDevice device) {
    List<Liveness.Signal> signals =
        Stream.ofNullable(device.availability()).map(CustomAnnouncement::signal).toList();
    long expiresMillis = 1_000L * requireNonNullElse(device.expireAfterSeconds(), 0);
    return new DeviceAnnouncement(
        DeviceAnnouncement.CUSTOM_PREFIX + key,
        device.name(),
        "",
        requireNonNullElse(device.room(), ""),
        List.of(),
        device.entities().stream()
            .map(
                entity ->
                    entity(
                        entity,
                        // The state of a control is reported only when it changes.
                        new Liveness(
                            Liveness.Mode.LATEST,
                            List.of(),
                            isControl(entity.kind()) ? 0 : expiresMillis,
                            0)))
            .toList(),
        List.of(new Liveness(Liveness.Mode.LATEST, signals, 0, 0)),
        List.of());
  }

  static boolean isControl(Kind kind) {
    return kind != Kind.VALUE && kind != Kind.BINARY;
  }

  static String online(CustomDevice.Availability availability) {
    return requireNonNullElse(availability.online(), "online");
  }

  static String offline(CustomDevice.Availability availability) {
    return requireNonNullElse(availability.offline(), "offline");
  }

  static String on(CustomDevice.Entity entity) {
    return requireNonNullElse(entity.payloadOn(), entity.kind() == Kind.BUTTON ? "PRESS" : "ON");
  }

  static String off(CustomDevice.Entity entity) {
    return requireNonNullElse(entity.payloadOff(), "OFF");
  }

  private static Liveness.Signal signal(CustomDevice.Availability availability) {
    return Liveness.Signal.of(
        new ValueSource(availability.topic(), ""),
        online(availability),
        offline(availability),
        Availability.OFFLINE);
  }

  private static Entity entity(CustomDevice.Entity entity, Liveness liveness) {
    Kind kind = entity.kind();
    return new Entity(
        entity.id(),
        entity.name(),
        requireNonNullElse(entity.unit(), ""),
        requireNonNullElse(
            entity.deviceClass(),
            kind == Kind.SWITCH ? "switch" : kind == Kind.BUTTON ? "button" : ""),
        Entity.Category.MAIN,
        kind == Kind.BINARY || kind == Kind.SWITCH ? List.of(off(entity), on(entity)) : List.of(),
        Stream.ofNullable(entity.topic())
            .map(topic -> new ValueSource(topic, requireNonNullElse(entity.template(), "")))
            .toList(),
        commands(entity),
        liveness,
        List.of());
  }

  static List<DeviceCommand> commands(CustomDevice.Entity entity) {
    return switch (entity.kind()) {
      case VALUE, BINARY -> List.of();
      case SWITCH ->
          List.of(fixed(entity, Action.ON, on(entity)), fixed(entity, Action.OFF, off(entity)));
      case BUTTON -> List.of(fixed(entity, Action.PRESS, on(entity)));
      case NUMBER ->
          List.of(
              command(
                  entity,
                  Action.LEVEL,
                  "",
                  new DeviceControl.Input(
                      requireNonNullElse(entity.min(), DEFAULT_MIN),
                      requireNonNullElse(entity.max(), DEFAULT_MAX),
                      List.of())));
      case CHOICE ->
          List.of(
              command(
                  entity,
                  Action.LEVEL,
                  "",
                  new DeviceControl.Input(null, null, requireNonNull(entity.options()))));
    };
  }

  private static DeviceCommand fixed(CustomDevice.Entity entity, Action action, String payload) {
    return command(entity, action, "{% set value = " + quoted(payload) + " %}", null);
  }

  private static DeviceCommand command(
      CustomDevice.Entity entity,
      Action action,
      String prelude,
      DeviceControl.@Nullable Input input) {
    return new DeviceCommand(
        action,
        requireNonNull(entity.commandTopic()),
        prelude + requireNonNullElse(entity.commandTemplate(), "{{ value }}"),
        1,
        Boolean.TRUE.equals(entity.retain()),
        input);
  }
}
