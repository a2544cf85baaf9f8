package io.relais.features.discovery;

import io.relais.api.Retained;
import io.relais.broker.control.BrokerAnswers;
import io.relais.broker.control.DocumentStore;
import io.relais.node.feature.Taps;
import io.relais.protocol.Topics;
import io.relais.rest.Payloads;
import io.relais.storage.Message;
import io.relais.storage.State.RetainedPage;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/// Finds the retained messages on a device's command topics. The device carries out such a command
/// again each time it connects.
///
/// Owner: any thread that may block. Limits: [#PER_FILTER_MAX] messages for each command topic.
record RetainedCommands(Taps taps, DocumentStore store) {
  private static final int PER_FILTER_MAX = 50;

  /// Leaves out the topics on which the device asks for retained commands, or reports a state.
  List<Retained> of(DeviceAnnouncement device) {
    List<DeviceCommand> commands =
        device.entities().stream().flatMap(entity -> entity.commands().stream()).toList();
    Set<String> intended =
        commands.stream()
            .filter(DeviceCommand::retain)
            .map(DeviceCommand::topic)
            .collect(Collectors.toSet());
    List<String> states = device.stateTopics().toList();
    List<CompletableFuture<RetainedPage>> pages =
        commands.stream()
            .map(command -> filterOf(device, command.topic()))
            .distinct()
            .map(filter -> taps.retained(filter, null, PER_FILTER_MAX))
            .toList();
    Map<String, Retained> found = new TreeMap<>();
    for (CompletableFuture<RetainedPage> pending : pages) {
      RetainedPage page = BrokerAnswers.await(pending);
      for (int i = 0; i < page.messages().size(); i++) {
        Message message = page.messages().get(i);
        String topic = message.topic();
        if (!intended.contains(topic)
            && states.stream().noneMatch(state -> Topics.matches(state, topic))) {
          found.put(topic, toApi(message, page.storedAtMillis()[i]));
        }
      }
    }
    return List.copyOf(found.values());
  }

  /// Tasmota takes every topic below its `cmnd` prefix as a command, such as `power1` for `POWER`.
  private static String filterOf(DeviceAnnouncement device, String topic) {
    return device.id().startsWith(Tasmota.ID_PREFIX)
            && List.of(topic.split("/", -1)).contains("cmnd")
        ? topic.substring(0, topic.lastIndexOf('/') + 1) + "+"
        : topic;
  }

  private Retained toApi(Message message, long storedAtMillis) {
    Payloads.EncodedPayload payload = Payloads.encode(message.payload());
    return new Retained(
        message.topic(),
        payload.payload(),
        payload.encoding(),
        message.qos(),
        store.toInstant(storedAtMillis));
  }
}
