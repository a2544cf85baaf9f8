package io.relais.embedded;

import io.relais.api.ExplainPublish;
import io.relais.api.Explanation;
import io.relais.broker.administration.Administration;
import io.relais.broker.control.Audience;
import io.relais.broker.control.Explainer;
import io.relais.broker.device.DeviceFacts;
import io.relais.broker.tenant.Tenancy;
import io.relais.node.extension.NodeBroker;
import io.relais.protocol.Topics;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Builds the report of [Relais#explain], which lists possible reasons why no messages arrive on
/// the topics that match a filter. The report is based on the client activity that the node has
/// recorded.
record Diagnosis(Administration broker, Explainer explainer, String filter) {
  private static final int LINES_MAX = 20;

  String text(List<String> connected) {
    Collection<DeviceFacts> facts =
        NodeBroker.await(broker.devices().remembered()).stream()
            .collect(
                Collectors.toMap(
                    DeviceFacts::clientId, device -> device, DeviceFacts::with, TreeMap::new))
            .values();
    // The likeliest reasons come first.
    List<String> lines =
        Stream.of(
                facts.stream().flatMap(this::refusedMessage),
                facts.stream().flatMap(Diagnosis::refusedLogin),
                facts.stream().flatMap(this::published),
                subscribed(connected),
                facts.stream()
                    .filter(device -> !connected.contains(device.clientId()))
                    .flatMap(Diagnosis::left))
            .flatMap(Function.identity())
            .distinct()
            .limit(LINES_MAX)
            .collect(Collectors.toCollection(ArrayList::new));
    lines.add(
        connected.isEmpty()
            ? "No client is connected."
            : "Connected: "
                + String.join(", ", connected.stream().limit(LINES_MAX).toList())
                + (connected.size() > LINES_MAX ? " and others." : "."));
    return String.join("\n", lines);
  }

  private Stream<String> refusedMessage(DeviceFacts client) {
    DeviceFacts.Refusal refusal = client.refusedMessage();
    if (refusal == null || refusal.topic() == null) {
      return Stream.empty();
    }
    String topic = refusal.topic();
    if (refusal.reason().startsWith("subscription")) {
      return Stream.of(
          "'%s' was not allowed to subscribe to '%s': %s."
              .formatted(client.clientId(), topic, refusal.detail()));
    }
    return Stream.of(
        "A message from '%s' to '%s' was refused: %s."
            .formatted(
                client.clientId(),
                topic,
                denial(client, topic).orElse(String.valueOf(refusal.detail()))));
  }

  /// Returns why a client's message to a topic would be denied if the client published it now,
  /// according to the `Explainer`. If the client has disconnected, its groups and the access rules
  /// that came with its login are no longer known, so a check of the access rules could be wrong.
  /// Only a denial by an authorizer or another `Policy` is reported then.
  private Optional<String> denial(DeviceFacts client, String topic) {
    boolean isConnected = broker.clients().nodeOf(client.clientId()) != null;
    if (Topics.problemWithName(topic) != null || (!isConnected && client.visits().isEmpty())) {
      return Optional.empty();
    }
    String username = isConnected ? null : client.visits().getFirst().username();
    // The topic of a tenant's client begins with the tenant's prefix (its mount point). Remove that
    // prefix, because the Explainer expects the topic as the client sent it, and adds the prefix
    // itself.
    Tenancy tenancy = broker.access().tenancy();
    String sent =
        tenancy.splitClientId(client.clientId()).tenant() == null
            ? topic
            : tenancy.splitTopic(topic).name();
    var request = new ExplainPublish(client.clientId(), username, null, sent, null, null);
    return explainer
        .publish(request, name -> Audience.onThisNode(broker, name, unused -> true))
        .steps()
        .stream()
        .filter(step -> step.outcome().equals("denied"))
        .filter(step -> isConnected ? !step.step().equals("deliver") : step.step().equals("policy"))
        .map(Explanation.Step::detail)
        .findFirst();
  }

  private Stream<String> subscribed(List<String> connected) {
    return NodeBroker.await(broker.subscriptions().of(connected.stream().limit(LINES_MAX).toList()))
        .stream()
        .flatMap(
            client ->
                client.subscriptions().stream()
                    .map(
                        subscription ->
                            "'%s' has subscribed to '%s'."
                                .formatted(client.clientId(), subscription.filter().text())));
  }

  private static Stream<String> refusedLogin(DeviceFacts client) {
    return Stream.ofNullable(client.refusedLogin())
        .map(
            refusal ->
                "'%s' was not allowed to connect: %s."
                    .formatted(
                        client.clientId(),
                        withoutCommands(
                            Objects.requireNonNullElse(refusal.detail(), refusal.reason()))));
  }

  /// Removes sentences that recommend `relais ctl`, which applies only to a standalone server. Also
  /// removes the final period.
  private static String withoutCommands(String sentences) {
    return Stream.of(sentences.split("\\.( |$)", 0))
        .filter(sentence -> !sentence.contains("`relais ctl"))
        .collect(Collectors.joining(". "));
  }

  private Stream<String> published(DeviceFacts client) {
    return client.values().stream()
        .map(
            value ->
                "'%s' has published to '%s'%s."
                    .formatted(
                        client.clientId(),
                        value.topic(),
                        Topics.matches(filter, value.topic()) ? "" : ", which does not match"));
  }

  private static Stream<String> left(DeviceFacts client) {
    return client.visits().stream()
        .limit(1)
        .map(
            visit ->
                "'%s' was connected, and has disconnected (%s)."
                    .formatted(client.clientId(), visit.reason()));
  }
}
