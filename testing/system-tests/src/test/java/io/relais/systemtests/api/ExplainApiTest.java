package io.relais.systemtests.api;

import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static io.relais.systemtests.api.Api.json;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.relais.protocol.Packet;
import io.relais.protocol.Properties;
import io.relais.protocol.Property;
import io.relais.protocol.ReasonCode;
import io.relais.systemtests.EmbeddedRelais;
import io.relais.testkit.Clients;
import io.relais.testkit.Connecting;
import io.relais.testkit.MqttSocket;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/// Checks that the `/api/v1/explain` endpoints, which predict the outcome of a publish or
/// subscribe, match what the broker actually does.
class ExplainApiTest {
  @RegisterExtension private final EmbeddedRelais relais = EmbeddedRelais.start();
  private final Clients clients = relais.clients();
  private final Api api = Api.ready(relais);

  private Api.Answer explain(String action, String body) {
    return api.post("/api/v1/explain/" + action, json(body)).is(200);
  }

  private static List<String> steps(Api.Answer explanation) {
    List<String> steps = new ArrayList<>();
    for (JsonNode step : explanation.get("steps")) {
      steps.add(step.get("step").stringValue() + " " + step.get("outcome").stringValue());
    }
    return steps;
  }

  @Test
  void a_publish_explanation_covers_each_subscriber() {
    MqttSocket here = clients.open(MQTT_5);
    here.connect("here");
    here.subscribe("a/+", 1);
    MqttSocket away = clients.open(MQTT_5);
    away.connect("away", Connecting::persistent);
    away.subscribe("a/#", 2).disconnect();
    clients.connected(MQTT_5).subscribe("$share/g/a/b", 1);

    Api.Answer all = explain("publish", "{'topic': 'a/b', 'qos': 1}");

    assertThat(all.text("outcome")).isEqualTo("delivered");
    assertThat(all.body())
        .contains("sent to 'here', subscription 'a/+', with QoS 1")
        .contains("queued for 'away', subscription 'a/#', with QoS 1")
        .contains("one member of '$share/g/a/b'");
    assertThat(explain("publish", "{'topic': 'a/b/c', 'qos': 1}").text("outcome"))
        .isEqualTo("queued");
    assertThat(explain("publish", "{'topic': 'a/b/c'}").text("outcome")).isEqualTo("dropped");
    assertThat(explain("publish", "{'topic': 'b'}").text("outcome")).isEqualTo("no-subscriber");
    assertThat(steps(explain("publish", "{'topic': '$SYS/x'}"))).endsWith("topic denied");
  }

  @Test
  void a_subscriber_that_gets_nothing_is_listed_with_the_reason() {
    api.put(
            "/api/v1/authorization/rules",
            json(
                "[{'effect': 'deny', 'action': 'subscribe', 'filter': 'a/secret', 'clientId':"
                    + " 'curious'}, {'effect': 'allow', 'filter': '#'}]"))
        .is(204);
    MqttSocket curious = clients.open(MQTT_5);
    curious.connect("curious");
    curious.subscribe("a/+", 1);
    MqttSocket alone = clients.open(MQTT_5);
    alone.connect("alone");
    alone.suback(Properties.NONE, new Packet.Subscription("b", 1, true, false, 0));

    Api.Answer secret = explain("publish", "{'topic': 'a/secret', 'qos': 1}");
    Api.Answer noLocal = explain("publish", "{'topic': 'b', 'qos': 1, 'clientId': 'alone'}");
    alone.publish("a/secret", "x", 1).publish("b", "x", 1).publish("a/open", "x", 1);

    assertThat(secret.text("outcome")).isEqualTo("dropped");
    assertThat(steps(secret)).endsWith("deliver denied");
    assertThat(secret.body()).contains("not sent to 'curious', subscription 'a/+'");
    assertThat(noLocal.text("outcome")).isEqualTo("dropped");
    assertThat(noLocal.body()).contains("No Local");
    assertThat(explain("publish", "{'topic': 'b', 'clientId': 'curious'}").text("outcome"))
        .isEqualTo("delivered");
    assertThat(curious.receive().topic()).isEqualTo("a/open");
    alone.expectSilence();
  }

  /// @param subscribed the QoS of the subscription
  @ParameterizedTest
  @CsvSource({"t,0", "t,1", "$share/g/t,1", "$queue/q/t,1"})
  void the_prediction_and_the_record_equal_what_a_subscriber_gets(String filter, int subscribed) {
    MqttSocket publisher = clients.connected(MQTT_5);
    for (int qos = 0; qos < 2; qos++) {
      MqttSocket subscriber = clients.open(MQTT_5);
      subscriber.connect("s", Connecting::persistent);
      subscriber.subscribe(filter, subscribed);
      String request = "{'topic': 't', 'qos': " + qos + "}";
      assertThat(explain("publish", request).text("outcome")).isEqualTo("delivered");
      subscriber.disconnect();
      await().until(() -> !api.get("/api/v1/clients/s").get("connected").asBoolean());
      String expected = Math.min(qos, subscribed) > 0 ? "queued" : "dropped";

      assertThat(explain("publish", request).text("outcome")).isEqualTo(expected);
      publisher.publish("t", "x", qos).expectSilence();
      assertThat(newestOutcome()).isEqualTo(expected);
      assertThat(api.post("/api/v1/publish", json(request)).text("outcome")).isEqualTo(expected);
      assertThat(newestOutcome()).isEqualTo(expected);

      MqttSocket back = clients.open(MQTT_5);
      back.connect("s", options -> options.persistent().resuming());
      if (expected.equals("queued")) {
        assertThat(MqttSocket.text(back.receive())).isEqualTo("x");
      } else {
        back.expectSilence();
      }
    }
  }

  private String newestOutcome() {
    return api.get("/api/v1/explain/messages?topic=t").content().at("/items/0/outcome").asString();
  }

  @ParameterizedTest
  @CsvSource({"t,dropped", "$share/g/t,dropped", "$queue/q/t,queued"})
  void a_message_that_is_too_large_for_its_subscriber_is_not_reported_as_delivered(
      String filter, String outcome) {
    MqttSocket small = clients.open(MQTT_5);
    small.connect("small", options -> options.property(Property.MAXIMUM_PACKET_SIZE, 40));
    small.subscribe(filter, 1);
    String request = json("{'topic': 't', 'qos': 1, 'payload': '?'}");

    Api.Answer fits = api.post("/api/v1/publish", request.replace("?", "x".repeat(32)));
    Api.Answer tooLarge = api.post("/api/v1/publish", request.replace("?", "x".repeat(33)));

    assertThat(fits.text("outcome")).isEqualTo("delivered");
    assertThat(tooLarge.text("outcome")).isEqualTo(outcome);
    assertThat(small.receive().payload()).hasSize(32);
    small.expectSilence();
    assertThat(newestOutcome()).isEqualTo(outcome);
  }

  @Test
  void a_message_that_is_too_large_for_a_group_is_queued_only_for_a_member_that_is_away() {
    MqttSocket small = clients.open(MQTT_5);
    small.connect(
        "small", options -> options.persistent().property(Property.MAXIMUM_PACKET_SIZE, 40));
    small.subscribe("$share/g/t", 1);
    String request = json("{'topic': 't', 'qos': 1, 'payload': '" + "x".repeat(33) + "'}");
    assertThat(api.post("/api/v1/publish", request).text("outcome")).isEqualTo("dropped");
    await().until(() -> api.get("/api/v1/drops").body().contains("too-large"));

    MqttSocket away = clients.open(MQTT_5);
    away.connect("away", Connecting::persistent);
    away.subscribe("$share/g/t", 1).disconnect();
    await().until(() -> !api.get("/api/v1/clients/away").get("connected").asBoolean());

    assertThat(api.post("/api/v1/publish", request).text("outcome")).isEqualTo("queued");
  }

  @Test
  void a_connected_client_is_explained_with_its_user_and_keeps_its_id() {
    api.post("/api/v1/users", json("{'username': 'ann', 'password': 'anns password'}")).is(201);
    api.post("/api/v1/users", json("{'username': 'ben', 'password': 'bens password'}")).is(201);
    api.put(
            "/api/v1/authorization/rules",
            json("[{'effect': 'allow', 'action': 'connect', 'username': 'ben'}]"))
        .is(204);
    clients.open(MQTT_5).connect("c", options -> options.username("ben").password("bens password"));
    assertThat(explain("connect", "{'clientId': 'c'}").text("outcome")).isEqualTo("allowed");

    api.put("/api/v1/authorization/rules", "[]").is(204);
    assertThat(explain("connect", "{'clientId': 'c', 'username': 'ann'}").body())
        .contains("a login with a persistent session is refused");
  }

  @ParameterizedTest
  @CsvSource({"publish,topic", "subscribe,filter"})
  void a_client_that_cannot_connect_is_explained_as_such(String action, String field) {
    api.post("/api/v1/users", json("{'username': 'ann', 'password': 'anns password'}")).is(201);
    api.post("/api/v1/bans", json("{'kind': 'client', 'value': 'bad'}")).is(201);

    Api.Answer banned = explain(action, "{'" + field + "': 't', 'clientId': 'bad'}");
    Api.Answer unknown = explain(action, "{'" + field + "': 't', 'username': 'nobody'}");

    assertThat(steps(banned)).endsWith("bans denied");
    assertThat(unknown.body()).contains("there is no user 'nobody'");
  }

  @Test
  void recipients_are_shown_whoever_may_publish() {
    api.put(
            "/api/v1/authorization/rules",
            json(
                "[{'effect': 'deny', 'action': 'publish', 'filter': '#'}, {'effect': 'allow', 'filter': '#'}]"))
        .is(204);
    clients.connected(MQTT_5).subscribe("a", 0);

    assertThat(explain("publish", "{'topic': 'a'}").text("outcome")).isEqualTo("denied");
    assertThat(explain("publish", "{'topic': 'a', 'recipientsOnly': true}").text("outcome"))
        .isEqualTo("delivered");
  }

  @Test
  void a_queue_lists_its_consumers_and_messages() {
    MqttSocket worker = clients.open(MQTT_5);
    worker.connect("worker");
    worker.subscribe("$queue/q/jobs", 1);
    assertThat(api.get("/api/v1/queues/q/consumers").content().at("/items/0/clientId").asString())
        .isEqualTo("worker");
    worker.disconnect();
    await().until(() -> api.get("/api/v1/queues/q/consumers").get("items").isEmpty());
    clients.connected(MQTT_5).publish("jobs", "a", 1).publish("jobs", "b", 1);

    Api.Answer first = api.get("/api/v1/queues/q/messages?limit=1");
    Api.Answer second = api.get("/api/v1/queues/q/messages?cursor=" + first.text("next"));

    assertThat(List.of(first, second))
        .map(page -> page.content().at("/items/0/payload").asString())
        .containsExactly("a", "b");
  }

  /// Under random access rules, a client publishes and subscribes. Each result must match the
  /// prediction of the `/api/v1/explain` endpoints.
  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3})
  void rules_decide_as_explained(int seed) {
    var random = new java.util.Random(seed);
    String[] filters = {"#", "a/#", "a/+", "a/b", "+/b", "%c/#", "%u/x"};
    String[] topics = {"a/b", "a/c", "c1/x", "ann/x", "z"};
    var rules = new StringBuilder("[");
    for (int i = 0; i < 6; i++) {
      rules
          .append(i == 0 ? "" : ",")
          .append(
              "{'effect':'%s','action':'%s','filter':'%s'%s}"
                  .formatted(
                      random.nextBoolean() ? "allow" : "deny",
                      new String[] {"publish", "subscribe", "all"}[random.nextInt(3)],
                      filters[random.nextInt(filters.length)],
                      random.nextInt(3) == 0 ? ",'clientId':'c1'" : ""));
    }
    api.put("/api/v1/authorization/rules", json(rules + "]")).is(204);
    api.post("/api/v1/users", json("{'username': 'ann', 'password': 'anns password'}")).is(201);
    MqttSocket client = clients.open(MQTT_5);
    client.connect("c1", options -> options.username("ann").password("anns password"));

    for (String topic : topics) {
      client.sendPublish(topic, "x", 1, 1);
      boolean published = !client.expect(Packet.Puback.class).reason().isError();
      boolean subscribed =
          !client
              .suback(Properties.NONE, MqttSocket.subscription(topic, 1))
              .reasons()
              .getFirst()
              .isError();
      client.unsubscribe(topic);

      String identity = "'clientId': 'c1', 'username': 'ann'";
      String publishing =
          explain("publish", "{'topic': '%s', 'qos': 1, %s}".formatted(topic, identity))
              .text("outcome");
      String connected =
          explain("publish", "{'topic': '%s', 'qos': 1, 'clientId': 'c1'}".formatted(topic))
              .text("outcome");
      String subscribing =
          explain("subscribe", "{'filter': '%s', 'qos': 1, %s}".formatted(topic, identity))
              .text("outcome");
      assertThat(!publishing.equals("denied"))
          .as("publish %s by %s", topic, rules)
          .isEqualTo(published);
      assertThat(connected).isEqualTo(publishing);
      assertThat(subscribing.equals("allowed"))
          .as("subscribe %s by %s", topic, rules)
          .isEqualTo(subscribed);
    }
  }

  @Test
  void the_rule_that_decides_is_named() {
    api.put(
            "/api/v1/authorization/rules",
            json("[{'effect': 'allow', 'filter': 'a'}, {'effect': 'deny', 'filter': 'b'}]"))
        .is(204);

    assertThat(explain("publish", "{'topic': 'b'}").body()).contains("rule 2 of 2 decides");
    assertThat(explain("publish", "{'topic': 'c'}").body()).contains("no rule matches");
    assertThat(explain("subscribe", "{'filter': '$share/g/a'}").text("outcome"))
        .isEqualTo("allowed");
  }

  @Test
  void access_to_sys_topics_is_explained_by_the_client_address() {
    api.put("/api/v1/authorization/rules", json("[{'effect': 'allow', 'filter': 'a'}]")).is(204);

    Api.Answer here = explain("subscribe", "{'filter': '$SYS/#'}");
    Api.Answer away = explain("subscribe", "{'filter': '$SYS/#', 'address': '192.0.2.7'}");

    assertThat(here.text("outcome")).isEqualTo("allowed");
    assertThat(away.text("outcome")).isEqualTo("denied");
    for (Api.Answer explanation : List.of(here, away)) {
      assertThat(explanation.body())
          .contains("only clients on this machine may read $SYS and $events")
          .doesNotContain("then it is denied");
    }
  }

  @Test
  void connect_rules_for_client_ids_decide_as_explained() {
    api.post("/api/v1/users", json("{'username': 'ann', 'password': 'anns password'}")).is(201);
    api.put(
            "/api/v1/authorization/rules",
            json("[{'effect': 'allow', 'action': 'connect', 'clientId': '%u'}]"))
        .is(204);

    Api.Answer ownId = explain("connect", "{'username': 'ann', 'clientId': 'ann'}");
    Api.Answer others = explain("connect", "{'username': 'ann', 'clientId': 'press-7'}");
    Api.Answer none = explain("connect", "{'username': 'ann'}");
    MqttSocket ann = clients.open(MQTT_5);
    ann.connect("ann", options -> options.username("ann").password("anns password"));
    MqttSocket thief = clients.open(MQTT_5);
    thief.sendConnect("press-7", options -> options.username("ann").password("anns password"));

    assertThat(ownId.text("outcome")).isEqualTo("allowed");
    assertThat(ownId.body()).contains("rule 1 of 1 decides");
    assertThat(others.text("outcome")).isEqualTo("denied");
    assertThat(others.body()).contains("no rule matches, so this is denied");
    assertThat(none.text("outcome")).isEqualTo("denied");
    assertThat(none.body()).contains("the broker generates one");
    assertThat(explain("publish", "{'topic': 'a', 'clientId': 'ann'}").body())
        .contains("there are no rules for this action, so everybody may publish");
    thief.expectRefused(ReasonCode.NOT_AUTHORIZED);
  }

  @Test
  void a_login_is_explained_without_a_password() {
    assertThat(explain("connect", "{'username': 'ann'}").text("outcome")).isEqualTo("allowed");
    api.post("/api/v1/users", json("{'username': 'ann', 'password': 'anns password'}")).is(201);

    assertThat(explain("connect", "{'username': 'ann'}").text("outcome")).isEqualTo("allowed");
    assertThat(explain("connect", "{'username': 'bob'}").text("outcome")).isEqualTo("denied");
    api.post("/api/v1/explain/connect", json("{'listener': 'none'}")).isWrongAt("listener");
    api.post("/api/v1/explain/connect", json("{'password': 'x'}")).isWrongAt("password");
    api.post("/api/v1/explain/publish", json("{'topic': 'a', 'address': 'here'}"))
        .isWrongAt("address");
  }

  @Test
  void a_filter_that_nearly_matches_is_named_with_its_client() {
    MqttSocket valve = clients.open(MQTT_5);
    valve.connect("valve");
    valve.subscribe("plant/Lyon/#", 1);
    String expected = "'valve' subscribes to 'plant/Lyon/#', which differs in letter case";

    Api.Answer alone = explain("publish", "{'topic': 'plant/lyon/valve'}");
    clients.connected(MQTT_5).subscribe("#", 0);

    assertThat(alone.text("outcome")).isEqualTo("no-subscriber");
    assertThat(alone.body()).contains(expected);
    assertThat(explain("publish", "{'topic': 'plant/lyon/valve'}").body()).contains(expected);
    assertThat(explain("publish", "{'topic': 'plant/Lyon/valve'}").body())
        .doesNotContain("near-miss");
  }

  @Test
  void a_topic_that_nearly_matches_is_named_with_its_publisher() {
    MqttSocket control = clients.open(MQTT_5);
    control.connect("control");
    control.publish("/plant/valve", "open", 1);

    assertThat(explain("subscribe", "{'filter': 'plant/#'}").body())
        .contains("'control' publishes to '/plant/valve', which differs by a slash");
  }
}
