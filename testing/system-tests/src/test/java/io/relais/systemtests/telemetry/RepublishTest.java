package io.relais.systemtests.telemetry;

import static io.relais.protocol.ProtocolVersion.MQTT_3_1_1;
import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static io.relais.systemtests.api.Api.json;
import static io.relais.systemtests.telemetry.Asking.next;
import static io.relais.systemtests.telemetry.Asking.publish;
import static io.relais.systemtests.telemetry.Asking.rule;
import static io.relais.systemtests.telemetry.Asking.settled;
import static io.relais.systemtests.telemetry.Asking.soon;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.protocol.Packet;
import io.relais.protocol.Properties;
import io.relais.protocol.Property;
import io.relais.systemtests.EmbeddedRelais;
import io.relais.systemtests.api.Api;
import io.relais.systemtests.cluster.ProcessCluster;
import io.relais.testkit.MqttSocket;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

class RepublishTest {
  @RegisterExtension
  private static final EmbeddedRelais RELAIS =
      EmbeddedRelais.start("admin.password=" + Api.PASSWORD, "telemetry.history.retention=never");

  @AutoClose private static final Api API = Api.ready(RELAIS.api());

  private final MqttSocket device =
      RELAIS.clients().connected(MQTT_5).timeout(ProcessCluster.TIMEOUT);
  private final MqttSocket reader =
      RELAIS.clients().connected(MQTT_5).timeout(ProcessCluster.TIMEOUT);

  /// Creates a data rule with the filter `NAME/{device}`, and subscribes the `reader` client to the
  /// messages that the rule republishes below `out/NAME`.
  private void republish(String name, String keys) {
    rule(API, name, "{'filter': '" + name + "/{device}', 'to': [], " + keys + "}");
    reader.subscribe("out/" + name + "/#", 1);
  }

  private void send(String topic, String... payloads) {
    Stream.of(payloads).forEach(payload -> device.publish(topic, json(payload), 1));
  }

  @Test
  void a_message_is_split_into_one_topic_for_each_value_as_it_was_written() {
    republish("tele", "'republish': {'topic': 'out/tele/{device}', 'split': true}");

    send(
        "tele/washer",
        "{'Id': '007', 'ENERGY': {'Total': 3.210, 'Power': [45]}, 'PM2.5+': true, 'broken': nan}");

    assertThat(next(reader, 4))
        .containsExactly(
            "out/tele/washer/Id 007",
            "out/tele/washer/ENERGY/Total 3.210",
            "out/tele/washer/ENERGY/Power/0 45",
            "out/tele/washer/PM2.5_ true");
    assertThat(settled(API, "tele").get("republished").asInt()).isEqualTo(4);
    assertThat(
            API.post("/api/v1/explain/publish", json("{'clientId': 'c', 'topic': 'tele/washer'}"))
                .is(200)
                .body())
        .contains("data-rule", "out/tele/washer");
  }

  @Test
  void a_condition_filters_messages_and_a_field_value_stays_within_its_topic_level() {
    republish(
        "hot",
        "'condition': 't > 30', 'republish': {'topic': 'out/hot/{room}', 'payload': '$levels.device & (t * 2)'}");

    send(
        "hot/a",
        "{'t': 20, 'room': 'x'}",
        "{'t': 31}",
        "{'t': 'x'}",
        "{'t': 31.5, 'room': 'up/#'}");

    assertThat(next(reader, 1)).containsExactly("out/hot/up__ a63");
    assertThat(settled(API, "hot").get("failures"))
        .hasToString(json("{'expression':1,'invalid-topic':1}"));
  }

  @Test
  void only_changes_pass_although_the_time_and_the_publisher_are_added() {
    republish(
        "change",
        "'republish': {'topic': 'out/{topic}', 'onChange': true, 'addTime': true, 'addPublisher': true}");
    MqttSocket door = RELAIS.clients().open(MQTT_3_1_1);
    door.connect("door");

    Stream.of("1", "1", "2", "2", "1").forEach(payload -> door.publish("change/a", payload, 1));

    assertThat(next(reader, 3))
        .map(message -> message.replaceFirst("20\\d\\d-[^']+Z", "T"))
        .containsExactlyElementsOf(
            Stream.of(1, 2, 1)
                .map(
                    value ->
                        "out/change/a {'value':" + value + ",'received_at':'T','client_id':'door'}")
                .toList());
  }

  @Test
  void each_topic_has_its_own_throttle() {
    republish("slow", "'republish': {'topic': 'out/{topic}', 'throttleSeconds': 3600}");

    send("slow/a", "1", "2", "3");
    send("slow/b", "4");

    assertThat(next(reader, 2)).containsExactly("out/slow/a 1", "out/slow/b 4");
  }

  @Test
  void a_republished_message_of_an_mqtt_3_client_gets_an_expiry() {
    rule(
        API,
        "brief",
        "{'filter': 'brief', 'to': [], 'republish': {'topic': 'out/brief', 'expirySeconds': 600, 'retain': true}}");

    RELAIS.clients().connected(MQTT_3_1_1).publish("brief", "1", 1);

    settled(API, "brief");
    Packet.Publish retained = reader.subscribe("out/brief", 1).receive();
    assertThat(retained.retain()).isTrue();
    assertThat(retained.properties().longValue(Property.MESSAGE_EXPIRY_INTERVAL, 0))
        .isBetween(1L, 600L);
  }

  @Test
  void a_payload_that_violates_the_schema_is_not_republished_and_the_cause_is_reported() {
    republish(
        "valid",
        "'schema': {'type': 'object', 'properties': {'t': {'maximum': 50}}}, 'republish': {'topic': 'out/valid'}");

    send("valid/a", "", "{'t': 85}", "{'t': 21}");

    assertThat(next(reader, 1)).containsExactly("out/valid {'t': 21}");
    assertThat(API.get("/api/v1/rules/valid/failures").body())
        .contains("/t", "maximum value of 50");
  }

  @Test
  void republishing_loops_are_stopped() {
    rule(API, "ping", "{'filter': 'ping', 'to': [], 'republish': {'topic': 'pong'}}");
    rule(API, "pong", "{'filter': 'pong', 'to': [], 'republish': {'topic': 'ping'}}");
    rule(API, "self", "{'filter': 'self/#', 'to': [], 'republish': {'topic': '{topic}/again'}}");

    send("ping", "1");
    send("self", "1");

    soon(() -> assertThat(settled(API, "ping").get("failures")).hasToString(json("{'loop':1}")));
    assertThat(List.of("ping", "pong", "self"))
        .map(name -> settled(API, name).get("republished").asInt())
        .containsOnly(1);
  }

  @Test
  void an_endless_expression_fails_only_its_own_message() {
    republish(
        "endless",
        "'republish': {'topic': 'out/endless', 'payload': '($f := function($n) { $n = 0 ? 7 : $f($n - 1) }; $f(value))'}");

    send("endless/a", "-1", "3");

    assertThat(next(reader, 1)).containsExactly("out/endless 7");
    assertThat(settled(API, "endless").get("failures")).hasToString(json("{'too-large':1}"));
  }

  @Test
  void the_content_type_chooses_the_decoder() {
    republish("packed", "'republish': {'topic': 'out/packed', 'split': true}");

    publish(device, "packed/a", "gaF0ykGqZmY=", Properties.NONE);
    publish(
        device,
        "packed/a",
        "gaF0ykGqZmY=",
        Properties.builder().add(Property.CONTENT_TYPE, "application/msgpack").build());

    assertThat(next(reader, 1)).containsExactly("out/packed/t 21.3");
    assertThat(settled(API, "packed").get("failures")).hasToString(json("{'binary':1}"));
  }

  @Test
  void a_preview_shows_computed_fields_and_what_would_be_published() {
    String rule =
        "{'filter': 'p', 'condition': 'value > 1', 'computed': [{'name': 'twice', 'expression': 'value * 2'}], 'republish': {'topic': 'q'}}";

    JsonNode items =
        API.post(
                "/api/v1/rules/preview",
                json(
                    "{'rule': "
                        + rule
                        + ", 'messages': [{'topic': 'p', 'payload': '1'}, {'topic': 'p', 'payload': '2'}]}"))
            .is(200)
            .content();

    assertThat(items.at("/0/skipped").asBoolean()).isTrue();
    assertThat(items.at("/1/rows/0/fields/twice").asInt()).isEqualTo(4);
    assertThat(items.at("/1/published/0/payload").asString())
        .isEqualTo(json("{'value':2,'twice':4}"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
      'condition': 't == 1'                        | Use '=' instead of '=='
      'republish': {'topic': '$SYS/x'}             | without a leading $
      'schema': {'$ref': 'http://127.0.0.1:1/a'}   | self-contained JSON Schema
      'timeZone': 'Paris'                          | like Europe/Paris
      'proto': 'message A { B b = 1; }'            | B
      """)
  void a_wrong_rule_is_refused(String key, String advice) {
    assertThat(
            API.put("/api/v1/rules/wrong", json("{'filter': 'a', " + key + "}"))
                .is(400)
                .content()
                .at("/errors/0")
                .toString())
        .contains(advice);
  }
}
