package io.relais.systemtests.destinations;

import io.relais.systemtests.api.Api;
import java.util.List;
import tools.jackson.databind.JsonNode;

/// The state of a destination, as the API reports it.
///
/// @param failing whether the leader, which sends the messages, reports a problem
/// @param failingAnywhere whether any node does, because each node has its own state of a webhook
record Report(boolean failing, boolean failingAnywhere, long backlog, String json) {
  /// @param list the response that lists the destinations of this kind
  static Report of(Destination destination, Api.Answer list, String leader) {
    List<JsonNode> states =
        list.get("items")
            .valueStream()
            .filter(item -> item.get("name").asString().equals(destination.name()))
            .toList();
    boolean isWebhook = destination.kind() == Destination.Kind.WEBHOOK;
    List<String> failingNodes =
        states.stream()
            .filter(
                state ->
                    isWebhook ? !state.get("problem").isNull() : state.get("failing").asBoolean())
            .map(state -> state.get("node").asString())
            .toList();
    return new Report(
        failingNodes.contains(leader),
        !failingNodes.isEmpty(),
        states.stream()
            .mapToLong(state -> state.get(isWebhook ? "queuedEvents" : "backlog").asLong())
            .sum(),
        states.toString());
  }
}
