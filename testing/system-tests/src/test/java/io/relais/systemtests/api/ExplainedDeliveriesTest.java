package io.relais.systemtests.api;

import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static io.relais.systemtests.api.Api.json;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.relais.protocol.Packet;
import io.relais.protocol.Properties;
import io.relais.systemtests.EmbeddedRelais;
import io.relais.testkit.Connecting;
import io.relais.testkit.MqttSocket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Compares the prediction and the record of generated messages with what generated clients get
/// under generated access rules.
class ExplainedDeliveriesTest {
  private static final String API = "/api/v1/";
  private static final String QUEUE = "$queue/q/a/+";
  private static final List<String> TOPICS = List.of("a/x", "a/y", "b/x", "c");
  private static final List<String> FILTERS =
      List.of("a/x", "a/+", "+/x", "b/#", "$share/g/a/+", "$share/g/b/x", QUEUE);
  private static final int CLIENTS = 4;
  private static final ConditionFactory SOON = await().pollInSameThread().pollDelay(Duration.ZERO);

  @RegisterExtension private final EmbeddedRelais relais = EmbeddedRelais.start();
  private final Api api = Api.ready(relais);
  private final Map<String, MqttSocket> connected = new TreeMap<>();
  private final List<String> offline = new ArrayList<>();
  private final List<String> scenario = new ArrayList<>();

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2, 3, 4, 5})
  void the_prediction_and_the_record_equal_what_the_subscribers_get(int round) {
    var random = new Random(Long.getLong("relais.seed", 1) * 100 + round);
    denyTopics(random);
    for (int i = 0; i < CLIENTS; i++) {
      addClient("c" + i, random);
    }
    MqttSocket publisher = relais.clients().connected(MQTT_5);
    List<String> predicted = new ArrayList<>();

    for (String topic : TOPICS) {
      for (int qos = 0; qos < 2; qos++) {
        String message = topic + " with QoS " + qos;
        Api.Answer prediction =
            api.post(
                API + "explain/publish", json("{'topic': '%s', 'qos': %d}".formatted(topic, qos)));
        publisher.publish(topic, message, qos).expectSilence();
        String context = message + " to " + scenario + ": " + prediction.body();

        // The record of a message that reaches a connected client through its queue says "queued".
        String outcome = prediction.text("outcome");
        List<String> recorded =
            qos > 0 && outcome.equals("delivered") ? List.of(outcome, "queued") : List.of(outcome);
        SOON.untilAsserted(() -> assertThat(recordedOutcome(topic)).as(context).isIn(recorded));
        expect(copies(message, prediction, "delivered"), publisher, context);
        predicted.addAll(copies(message, prediction, "queued"));
      }
    }

    for (String clientId : offline) {
      connected.put(clientId, connect(clientId, true));
    }
    // This client may read everything, and so takes what the named queue has kept.
    connected.put("late", connect("late", false).subscribe("end", 1).subscribe(QUEUE, 1));
    expect(predicted, publisher, scenario.toString());
  }

  @Test
  void a_qos_0_message_for_a_queue_without_consumers_counts_as_dropped() {
    relais.clients().connected(MQTT_5).subscribe("$queue/q/jobs", 1).disconnect();
    SOON.until(() -> api.get(API + "queues/q/consumers").get("items").isEmpty());

    relais.clients().connected(MQTT_5).publish("jobs", "lost", 0).publish("jobs", "kept", 1);

    assertThat(api.get(API + "drops").get("items"))
        .map(drop -> drop.get("reason").asString() + " " + drop.get("qos"))
        .containsExactly("no-member 0");
  }

  @Test
  void a_message_for_a_clean_member_is_not_recorded_as_dropped_for_a_denied_one() {
    api.put(
            API + "authorization/rules",
            json(
                "[{'effect': 'deny', 'filter': 'a/x', 'clientId': 'denied'}, {'effect': 'allow', 'filter': '#'}]"))
        .is(204);
    connect("denied", false).subscribe("$share/g/a/+", 1).disconnect();
    MqttSocket member = relais.clients().connected(MQTT_5).subscribe("$share/g/a/+", 1);

    relais.clients().connected(MQTT_5).publish("a/x", "job", 1);

    assertThat(MqttSocket.text(member.receive())).isEqualTo("job");
    assertThat(recordedOutcome("a/x")).isIn("delivered", "queued");
  }

  private MqttSocket connect(String clientId, boolean resumes) {
    MqttSocket client = relais.clients().open(MQTT_5);
    client.connect(
        clientId, resumes ? options -> options.persistent().resuming() : Connecting::persistent);
    return client;
  }

  private void addClient(String clientId, Random random) {
    MqttSocket client = connect(clientId, false).subscribe("end", 1);
    for (int i = random.nextInt(1, 3); i > 0; i--) {
      String filter = FILTERS.get(random.nextInt(FILTERS.size()));
      int qos = filter.startsWith("$queue") ? 1 : random.nextInt(2);
      Packet.Suback suback = client.suback(Properties.NONE, MqttSocket.subscription(filter, qos));
      scenario.add(clientId + " " + filter + " " + suback.reasons());
    }
    if (random.nextBoolean()) {
      connected.put(clientId, client);
      return;
    }
    client.disconnect();
    SOON.until(() -> !api.get(API + "clients/" + clientId).get("connected").asBoolean());
    offline.add(clientId);
    scenario.add(clientId + " is offline");
  }

  private void denyTopics(Random random) {
    List<String> rules = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      rules.add(
          "{'effect': 'deny', 'action': 'subscribe', 'filter': '%s', 'clientId': 'c%d'}"
              .formatted(TOPICS.get(random.nextInt(3)), random.nextInt(CLIENTS)));
    }
    scenario.addAll(rules);
    rules.add("{'effect': 'allow', 'filter': '#'}");
    api.put(API + "authorization/rules", json(rules.toString())).is(204);
  }

  private String recordedOutcome(String topic) {
    return api.get(API + "explain/messages?topic=" + topic)
        .content()
        .at("/items/0/outcome")
        .asString("");
  }

  /// Returns the message once for each step with this outcome.
  private static List<String> copies(String message, Api.Answer explanation, String outcome) {
    return explanation
        .get("steps")
        .valueStream()
        .filter(step -> step.get("outcome").asString().equals(outcome))
        .map(_ -> message)
        .toList();
  }

  /// A group's queue hands out its messages independently, so they can follow the last message.
  private void expect(List<String> payloads, MqttSocket publisher, String context) {
    List<String> received = new ArrayList<>();
    SOON.untilAsserted(
        () -> {
          received.addAll(receiveAll(publisher));
          assertThat(received).as(context).containsExactlyInAnyOrderElementsOf(payloads);
        });
  }

  /// Returns the payloads that the connected clients get before a last message.
  private List<String> receiveAll(MqttSocket publisher) {
    publisher.publish("end", "end", 1);
    List<String> payloads = new ArrayList<>();
    for (MqttSocket client : connected.values()) {
      Stream.generate(() -> MqttSocket.text(client.receive()))
          .takeWhile(text -> !text.equals("end"))
          .forEach(payloads::add);
    }
    return payloads;
  }
}
