package io.relais.features.discovery;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNullElse;

import io.relais.api.DeviceControl;
import io.relais.api.DeviceControl.Action;
import io.relais.api.Json;
import io.relais.broker.control.BrokerAnswers;
import io.relais.broker.control.FieldCheck;
import io.relais.node.feature.Taps;
import io.relais.rest.BearerTokens;
import io.relais.rules.rule.Unreadable;
import io.relais.runtime.Clock;
import io.relais.runtime.problem.ApiException;
import io.relais.storage.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/// Sends commands to devices. A discovery message can name any topic and payload, so a device that
/// claims to be a lamp could in fact control a lock. Therefore nothing is sent until a user has
/// confirmed the exact commands.
///
/// Owner: any thread; calls may block.
final class DeviceControls {

  private static final int SHARED_MAX = 5;

  private final Discovery discovery;
  private final DeviceChoices choices;
  private final Taps taps;
  private final Clock clock;

  DeviceControls(Discovery discovery, DeviceChoices choices, Taps taps, Clock clock) {
    this.discovery = discovery;
    this.choices = choices;
    this.taps = taps;
    this.clock = clock;
  }

  DeviceControl of(DeviceAnnouncement device, Entity entity) throws Unreadable {
    String fingerprint = BearerTokens.hash(Json.MAPPER.writeValueAsString(entity.commands()));
    List<DeviceControl.Sent> examples = new ArrayList<>();
    for (DeviceCommand command : entity.commands()) {
      examples.addAll(command.examples(clock.millis()));
    }
    return new DeviceControl(
        examples,
        fingerprint,
        fingerprint.equals(choices.of(device).confirmed().get(entity.id())),
        entity.commands().stream()
            .flatMap(
                command ->
                    discovery
                        .inventory()
                        .byCommandTopic()
                        .getOrDefault(command.topic(), List.of())
                        .stream())
            .filter(other -> !other.id().equals(device.id()))
            .limit(SHARED_MAX)
            .map(choices::name)
            .distinct()
            .toList(),
        entity.commands().getFirst().input());
  }

  private List<DeviceControl.Sent> sent(List<DeviceCommand> commands, DeviceControl.Request request)
      throws Unreadable {
    List<DeviceControl.Sent> all = new ArrayList<>();
    for (DeviceCommand command : commands) {
      all.add(command.sent(request.level(), request.value(), clock.millis()));
    }
    return all;
  }

  /// @param audit receives the messages before they are published
  List<DeviceControl.Sent> send(
      DeviceAnnouncement device,
      DeviceControl.Request request,
      Consumer<List<DeviceControl.Sent>> audit) {
    Entity entity =
        device.entities().stream()
            .filter(
                candidate ->
                    candidate.id().equals(request.entity()) && !candidate.commands().isEmpty())
            .findFirst()
            .orElseThrow(
                () ->
                    ApiException.invalid(
                        "entity", "must be the ID of a controllable value of this device"));
    List<DeviceCommand> commands =
        entity.commands().stream().filter(command -> command.action() == request.action()).toList();
    DeviceCommand first = entity.commands().getFirst();
    int level = requireNonNullElse(request.level(), -1);
    int minLevel = entity.deviceClass().equals("brightness") ? 1 : 0;
    new FieldCheck()
        .require(
            !commands.isEmpty(),
            "action",
            "must be "
                + entity.commands().stream()
                    .map(command -> command.action().name().toLowerCase(Locale.ROOT))
                    .distinct()
                    .collect(Collectors.joining(" or ")))
        .require(
            request.action() == Action.LEVEL && first.input() == null
                ? level >= minLevel && level <= 100
                : request.level() == null,
            "level",
            "must be " + minLevel + " to 100 for the level action, and omitted otherwise")
        .none("value", first.problemWith(request.value()))
        .throwIfAny();
    try {
      DeviceControl control = of(device, entity);
      if (!control.confirmed()) {
        if (!control.fingerprint().equals(request.confirm())) {
          throw ApiException.conflict(
              "The commands to '%s' are new or have changed. Check the control of this value, and send its fingerprint as confirm"
                  .formatted(commands.getFirst().topic()));
        }
        choices.confirm(device, entity, control.fingerprint());
      }
      List<DeviceControl.Sent> messages = sent(commands, request);
      audit.accept(messages);
      for (DeviceControl.Sent message : messages) {
        var unused =
            BrokerAnswers.await(
                taps.publish(
                    Message.of(
                        message.topic(),
                        message.payload().getBytes(UTF_8),
                        message.qos(),
                        message.retain())));
      }
      return messages;
    } catch (Unreadable e) {
      throw ApiException.conflict(e.getMessage());
    }
  }
}
