package io.relais.systemtests.releases;

import static io.relais.testkit.MqttSocket.subscription;
import static io.relais.testkit.MqttSocket.text;

import io.relais.api.Json;
import io.relais.protocol.Packet;
import io.relais.protocol.Properties;
import io.relais.protocol.Property;
import io.relais.protocol.ReasonCode;
import io.relais.testkit.Connecting;
import io.relais.testkit.MqttSocket;
import java.io.IOException;
import java.time.Instant;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/// Lists the topics with a special meaning, such as `$SYS` and `$events`, as text lines for the
/// compatibility check between releases ([Interfaces]). It probes how a node handles each topic,
/// and omits the line if the probe fails.
///
/// Owner: the call that creates this object.
final class TopicFacts {
  private static final int SMALL_PACKET_BYTES = 100;

  private final ProbedNode node;
  private final MqttSocket publisher;
  private final Set<String> facts = new HashSet<>();
  private int subscribers;

  private TopicFacts(ProbedNode node) throws IOException {
    this.node = node;
    this.publisher = node.connect("publisher", options -> options);
  }

  static Set<String> of(ProbedNode node) throws IOException {
    var topics = new TopicFacts(node);
    topics.probePrefixes();
    topics.probeReports();
    if (node.hasTenant()) {
      topics.probeTenant();
    }
    return topics.facts;
  }

  private void probePrefixes() throws IOException {
    probe("$share/GROUP/FILTER", "$share/group/shared", "shared", "shared");
    probe("$queue/NAME/FILTER", "$queue/name/queued", "queued", "queued");
    probe("$delayed/SECONDS/TOPIC", "delayed", "$delayed/1/delayed", "delayed");
    probe("$exclusive/FILTER", "$exclusive/single", "single", "single");
    ReasonCode second = subscribe(subscriber(), "$exclusive/single");
    facts.add("topic $exclusive/FILTER answers a second subscriber with " + hex(second));

    publisher.publish("past/message", "x", 1);
    probeReplay("DURATION", "10m");
    probeReplay("TIME", "2020-01-01T00:00:00Z");
    probeReplay("OFFSET", "0");
  }

  /// Probes how a client without a tenant sees the topics of a tenant.
  private void probeTenant() throws IOException {
    MqttSocket tenant = node.connectAsTenant("device");
    MqttSocket outsider = subscriber().subscribe("probe/#", 0).subscribe("$tenant/probe/$own", 0);
    tenant.publish("plain", "x", 1);
    expect(outsider, "probe/plain", "MOUNT-POINT/TOPIC");
    tenant.publish("$own", "x", 1);
    expect(outsider, "$tenant/probe/$own", "$tenant/MOUNT-POINT/$TOPIC");
  }

  private void probe(String form, String filter, String publishedTo, String arrivesAt)
      throws IOException {
    MqttSocket subscriber = subscriber();
    if (subscribe(subscriber, filter) == ReasonCode.granted(1)) {
      publisher.sendPublish(publishedTo, "x", 1, publisher.nextPacketId());
      publisher.expect(Packet.Puback.class);
      expect(subscriber, arrivesAt, form);
    }
  }

  private void probeReplay(String form, String from) throws IOException {
    MqttSocket subscriber = subscriber();
    if (subscribe(subscriber, "$replay/" + from + "/past/#") == ReasonCode.granted(1)) {
      expect(subscriber, "past/message", "$replay/" + form + "/FILTER");
    }
  }

  private void expect(MqttSocket subscriber, String topic, String form) {
    if (next(subscriber).filter(message -> message.topic().equals(topic)).isPresent()) {
      facts.add("topic " + form);
    }
  }

  private MqttSocket subscriber() throws IOException {
    return node.connect("subscriber-" + subscribers++, Connecting::persistent);
  }

  private static ReasonCode subscribe(MqttSocket client, String filter) {
    return client.suback(Properties.NONE, subscription(filter, 1)).reasons().getFirst();
  }

  private static String hex(ReasonCode reason) {
    return "0x%02X".formatted(reason.code());
  }

  /// Triggers each `$events` event once. The `$SYS` topics are published without a trigger.
  private void probeReports() throws IOException {
    MqttSocket watcher = node.connect("watcher", options -> options);
    watcher.subscribe(Properties.NONE, subscription("$events/#", 0), subscription("$SYS/#", 0));
    MqttSocket visitor =
        node.connect(
            "visitor",
            options -> options.property(Property.MAXIMUM_PACKET_SIZE, (long) SMALL_PACKET_BYTES));
    visitor.subscribe("large", 0);
    publisher.publish("large", "x".repeat(2 * SMALL_PACKET_BYTES), 0);
    watch(watcher, "$events/message/dropped");
    visitor.unsubscribe("large");
    visitor.disconnect();
    watch(watcher, "$events/client/disconnected");
    node.raiseAlarm();
    watch(watcher, "$events/alarm/raised");
    node.clearAlarm();
    watch(watcher, "$events/alarm/cleared");
  }

  /// Records all messages until a message with the topic `last` has arrived.
  private void watch(MqttSocket watcher, String last) {
    Instant end = Instant.now().plus(ProbedNode.TIMEOUT);
    while (!facts.contains("topic " + last) && Instant.now().isBefore(end)) {
      Optional<Packet.Publish> message = next(watcher);
      if (message.isEmpty()) {
        return;
      }
      recordMessage(message.get());
    }
  }

  private void recordMessage(Packet.Publish message) {
    if (message.topic().startsWith("$events/alarm/") && !text(message).contains(ProbedNode.ALARM)) {
      return; // ignore unrelated alarms, which a busy machine may raise
    }
    String subject = "topic " + message.topic();
    facts.add(subject);
    if (message.topic().startsWith("$events/")) {
      Json.MAPPER
          .readTree(text(message))
          .propertyNames()
          .forEach(field -> facts.add(subject + " field " + field));
    }
  }

  private static Optional<Packet.Publish> next(MqttSocket client) {
    try {
      return Optional.of(client.receive());
    } catch (AssertionError nothingCame) {
      return Optional.empty();
    }
  }
}
