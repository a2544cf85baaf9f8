package io.relais.systemtests.api;

import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static io.relais.systemtests.api.Api.json;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.systemtests.EmbeddedRelais;
import io.relais.testkit.Clients;
import io.relais.testkit.Connecting;
import io.relais.testkit.MqttSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/// Checks that setting access rules changes exactly what `rules/try` predicted.
class RulesTrialTest {
  private static final String RULES = "/api/v1/authorization/rules";

  @RegisterExtension private final EmbeddedRelais relais = EmbeddedRelais.start();
  private final Clients clients = relais.clients();
  private final Api api = Api.ready(relais);

  private Api.Answer tryRules(String rules) {
    return api.post(RULES + "/try", json(rules)).is(200);
  }

  /// Formats each changed access decision like `publish c1 a/b allow->deny null->0`: the action,
  /// the client ID, the topic, the old and new decision, and the old and new access rule that
  /// decides.
  private static List<String> changes(Api.Answer trial) {
    List<String> descriptions = new ArrayList<>();
    for (JsonNode change : trial.get("changes")) {
      descriptions.add(
          "%s %s %s %s->%s %s->%s"
              .formatted(
                  change.get("action").stringValue(),
                  change.get("clientId").stringValue(),
                  change.get("topic").stringValue(),
                  change.get("before").stringValue(),
                  change.get("after").stringValue(),
                  change.get("ruleBefore"),
                  change.get("rule")));
    }
    return descriptions;
  }

  private MqttSocket connected(String id) {
    MqttSocket client = clients.open(MQTT_5);
    client.connect(id, Connecting::persistent);
    return client;
  }

  @Test
  void a_trial_reports_changes_for_online_and_offline_subscriptions_and_for_messages() {
    connected("here").subscribe("plant/+/state", 1).subscribe("office", 1);
    connected("away").subscribe("$share/g/plant/#", 1).disconnect();
    MqttSocket press = connected("press");
    // Publish at QoS 0 first, so that the PUBACK of the next message proves that the broker has
    // received the QoS 0 message too.
    press.publish("other", "x", 0);
    press.publish("plant/7/state", "x", 1);
    press.publish("plant/7/state", "y", 1);

    Api.Answer trial =
        tryRules(
            "[{'effect': 'deny', 'action': 'publish', 'filter': 'plant/#'},"
                + " {'effect': 'deny', 'action': 'subscribe', 'filter': 'plant/7/secret'},"
                + " {'effect': 'allow', 'filter': 'plant/#'}, {'effect': 'allow', 'filter':"
                + " 'other'}]");

    assertThat(changes(trial))
        .containsExactly(
            "publish press plant/7/state allow->deny null->0",
            "subscribe away $share/g/plant/# allow->part null->1",
            "subscribe here office allow->deny null->null");
    assertThat(trial.get("checkedSubscriptions").intValue()).isEqualTo(3);
    assertThat(trial.get("checkedPublishes").intValue()).isEqualTo(3);
    assertThat(trial.get("truncated").booleanValue()).isFalse();
    assertThat(api.get(RULES).content()).as("nothing is set").isEmpty();
    press.publish("plant/7/state", "z", 1);
    assertThat(api.get("/api/v1/audit").body()).doesNotContain("rules/try");
  }

  @Test
  void a_trial_covers_a_publisher_that_has_disconnected() {
    api.post("/api/v1/users", Api.signIn("ann", "anns password")).is(201);
    MqttSocket client = clients.open(MQTT_5);
    client.connect("once", options -> options.username("ann").password("anns password"));
    client.publish("a", "x", 1);
    client.disconnect();

    Api.Answer trial =
        tryRules(
            "[{'effect': 'deny', 'filter': 'a', 'username': 'ann'}, {'effect': 'allow', 'filter':"
                + " '#'}]");

    assertThat(changes(trial)).containsExactly("publish once a allow->deny null->0");
    assertThat(trial.get("changes").get(0).get("username").stringValue()).isEqualTo("ann");
  }

  @Test
  void a_trial_reports_clients_that_would_be_disconnected() {
    connected("press");
    connected("thief");

    Api.Answer trial = tryRules("[{'effect': 'allow', 'action': 'connect', 'clientId': 'press'}]");

    assertThat(changes(trial)).containsExactly("connect thief  allow->deny null->null");
  }

  @Test
  void a_final_deny_all_rule_changes_nothing_that_earlier_rules_allow() {
    connected("here").subscribe("plant/+", 1);
    api.put(RULES, json("[{'effect': 'allow', 'filter': 'plant/#'}]")).is(204);

    Api.Answer trial =
        tryRules("[{'effect': 'allow', 'filter': 'plant/#'}, {'effect': 'deny', 'filter': '#'}]");

    assertThat(changes(trial)).isEmpty();
  }

  @Test
  void a_trial_reports_at_most_500_changes() {
    MqttSocket client = connected("many");
    for (int i = 0; i < 600; i++) {
      client.subscribe("t/" + i, 0);
    }

    Api.Answer trial = tryRules("[{'effect': 'deny', 'filter': '#'}]");

    assertThat(trial.get("changes")).hasSize(500);
    assertThat(trial.get("truncated").booleanValue()).isTrue();
  }

  @Test
  void a_trial_validates_rules_in_the_same_way_as_setting_them() {
    api.post(RULES + "/try", json("[{'effect': 'allow'}]")).isWrongAt("[0].filter");
    api.post(RULES + "/try", json("[{'effect': 'allow', 'filter': '#', 'maxQos': 3}]"))
        .isWrongAt("[0].maxQos");
    api.post(RULES + "/try", json("[{'effect': 'allow', 'filter': '#', 'who': 'x'}]")).is(400);
    Api.Answer viewer = api.post("/api/v1/keys", json("{'name': 'v', 'role': 'viewer'}")).is(201);
    api.as(viewer.text("key")).post(RULES + "/try", "[]").is(403);
  }

  private static String random(Random random) {
    String[] filters = {"#", "a/#", "a/+", "a/b", "+/b", "%c/#", "%u/x"};
    List<String> rules = new ArrayList<>();
    for (int i = random.nextInt(5); i >= 0; i--) {
      rules.add(
          "{'effect':'%s','action':'%s','filter':'%s'%s%s}"
              .formatted(
                  random.nextBoolean() ? "allow" : "deny",
                  new String[] {"publish", "subscribe", "all"}[random.nextInt(3)],
                  filters[random.nextInt(filters.length)],
                  random.nextInt(3) == 0 ? ",'clientId':'c1'" : "",
                  random.nextInt(4) == 0 ? ",'maxQos':0" : ""));
    }
    return "[" + String.join(",", rules) + "]";
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4, 5, 6})
  void random_rules_change_exactly_what_the_trial_predicted(int seed) {
    var random = new Random(seed);
    String[] topics = {"a/b", "a/c", "c1/x", "z"};
    MqttSocket client = clients.open(MQTT_5);
    client.connect("c1");
    for (String topic : topics) {
      client.publish(topic, "x", 1).subscribe(topic, 1);
    }
    String before = random(random);
    String after = random(random);
    api.put(RULES, json(before)).is(204);
    List<String> accessBefore = explainAccess(topics);

    List<String> predicted = new ArrayList<>();
    for (String change : changes(tryRules(after))) {
      String normalized =
          change.replaceAll(" [^ ]+$", "").replace(" c1 ", " ").replace("part", "allow");
      if (!normalized.endsWith("allow->allow")) {
        predicted.add(normalized);
      }
    }
    api.put(RULES, json(after)).is(204);
    List<String> accessAfter = explainAccess(topics);

    List<String> changed = new ArrayList<>();
    for (int i = 0; i < accessBefore.size(); i++) {
      if (!accessBefore.get(i).equals(accessAfter.get(i))) {
        String[] now = accessAfter.get(i).split(" ", -1);
        changed.add(accessBefore.get(i) + "->" + now[now.length - 1]);
      }
    }
    assertThat(predicted)
        .as("%s, then %s", before, after)
        .containsExactlyInAnyOrderElementsOf(changed);
  }

  /// Returns whether publishing and subscribing to each topic is allowed, according to the
  /// `/api/v1/explain` endpoints. [ExplainApiTest] checks that these endpoints match what the
  /// broker does.
  private List<String> explainAccess(String... topics) {
    List<String> verdicts = new ArrayList<>();
    for (String topic : topics) {
      verdicts.add("publish " + topic + " " + explained("publish", "topic", topic));
      verdicts.add("subscribe " + topic + " " + explained("subscribe", "filter", topic));
    }
    return verdicts;
  }

  private String explained(String action, String field, String value) {
    String body = "{'%s': '%s', 'qos': 1, 'clientId': 'c1'}".formatted(field, value);
    String outcome = api.post("/api/v1/explain/" + action, json(body)).is(200).text("outcome");
    return outcome.equals("denied") ? "deny" : "allow";
  }

  @Test
  void users_who_try_rules_at_the_same_time_all_get_a_result() {
    MqttSocket client = connected("c");
    IntStream.range(0, 200).forEach(i -> client.subscribe("t/" + i, 0));
    String rules = "[{'effect': 'deny', 'action': 'subscribe', 'filter': 't/1'}]";

    List<CompletableFuture<Api.Answer>> trials =
        IntStream.range(0, 8)
            .mapToObj(
                _ ->
                    CompletableFuture.supplyAsync(
                        () -> tryRules(rules), Thread::startVirtualThread))
            .toList();

    assertThat(trials).allSatisfy(trial -> assertThat(changes(trial.join())).isNotEmpty());
  }
}
