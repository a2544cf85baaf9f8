package io.relais.systemtests.telemetry;

import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static io.relais.systemtests.api.Api.json;
import static io.relais.systemtests.telemetry.Asking.publish;
import static io.relais.systemtests.telemetry.Asking.rule;
import static io.relais.systemtests.telemetry.Asking.settled;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.api.Json;
import io.relais.protocol.Properties;
import io.relais.systemtests.EmbeddedRelais;
import io.relais.systemtests.api.Api;
import io.relais.systemtests.cluster.ProcessCluster;
import io.relais.testkit.MqttSocket;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/// Tests how data rules store the sample payloads in `payloads.jsonl`, which are modelled on what
/// real devices send. Each sample is stored twice: with the data rule given in the file, and with
/// the rule that Relais proposes for the payload. The expected rows were written by a language
/// model (model-labelled). Samples with `"class": "option"` need options that the given rule lacks,
/// so usually only the proposed rule is checked for them.
@Tag("servers")
class PayloadSamplesTest {
  @RegisterExtension
  private static final EmbeddedRelais RELAIS =
      EmbeddedRelais.start("admin.password=" + Api.PASSWORD, "telemetry.history.retention=never");

  @AutoClose private static final Api API = Api.ready(RELAIS.api());

  /// The expected rows for the data rule that Relais proposes, by sample name, where they differ
  /// from the rows in `payloads.jsonl`. They differ because the proposed rule uses other column
  /// names, maps a state such as `ON` to a number, or reads no timestamp.
  private static final Map<String, String> PROPOSED_ROWS =
      Map.of(
          "tasmota-power-plain",
          "[{'POWER': 1}]",
          "shelly1-relay",
          "[{'device': 'plug-A1B2C3', 'value': 1}]",
          "ttn-uplink-13-gateways-listed",
          "[{'uplink_message.decoded_payload.temperature': 24.6}]",
          "ttn-only-the-decoded-part",
          "[{'uplink_message.decoded_payload.humidity': 62.5}]",
          "victron-value",
          "[{'Soc': 87.5}]",
          "victron-null-and-empty",
          "[{'Power': 936}]",
          "victron-field-level",
          "[{'Soc': 87.5}]",
          "homie-property",
          "[{'temperature': 61.5}]",
          "meter-zero-padded-with-scale",
          "[{'BASE': 20966534}]",
          "time-is-uptime",
          "[{'ts': 123456, 'temp': 21.5}]");

  private static int rules;

  private final MqttSocket device =
      RELAIS.clients().connected(MQTT_5).timeout(ProcessCluster.TIMEOUT);

  static Stream<Named<JsonNode>> samples() throws IOException {
    return Files.readAllLines(Path.of("src/test/resources/payloads.jsonl")).stream()
        .map(Json.MAPPER::readTree)
        .map(sample -> Named.of(sample.get("name").asString(), sample));
  }

  @ParameterizedTest
  @MethodSource("samples")
  void a_sample_is_stored_correctly_by_its_own_rule_and_by_the_proposed_rule(JsonNode sample) {
    List<Map<String, String>> messages =
        Stream.concat(Stream.of(sample), sample.path("more").valueStream())
            .map(entry -> message(sample, entry))
            .toList();
    JsonNode proposal =
        API.post(
                "/api/v1/rules/proposal",
                Json.MAPPER.writeValueAsString(Map.of("messages", messages)))
            .is(200)
            .get("rule");
    String ownRule = add(sample.get("rule"));
    String proposed = add(proposal);

    messages.forEach(
        message -> publish(device, message.get("topic"), message.get("payload"), Properties.NONE));

    String other = PROPOSED_ROWS.get(sample.get("name").asString());
    if (!sample.get("class").asString().equals("option") || other != null) {
      check(ownRule, sample, sample.get("rows"));
    }

    check(proposed, sample, other == null ? sample.get("rows") : Json.MAPPER.readTree(json(other)));
  }

  private static Map<String, String> message(JsonNode sample, JsonNode entry) {
    String text =
        Base64.getEncoder().encodeToString(entry.path("payload").asString("").getBytes(UTF_8));
    return Map.of(
        "topic",
        (entry.has("topic") ? entry : sample).get("topic").asString(),
        "payload",
        entry.has("payload") ? text : entry.get("payload_base64").asString(),
        "encoding",
        "base64");
  }

  private static String add(JsonNode rule) {
    String name = "r" + rules++;
    API.put("/api/v1/rules/" + name, rule.toString()).is(204);
    RELAIS.closing(() -> API.delete("/api/v1/rules/" + name).is(204));
    return name;
  }

  private static void check(String rule, JsonNode sample, JsonNode expected) {
    JsonNode state = settled(API, rule);
    List<ObjectNode> rows = rows(rule);
    boolean isRefused = rows.isEmpty() && state.get("failed").asInt() > 0;
    assertThat(
            matches(rows, expected)
                || (sample.has("or_rows") && matches(rows, sample.get("or_rows")))
                || (isRefused && sample.has("or_refused")))
        .withFailMessage(
            "%s: expected %s, but found %s with %s", sample.get("name"), expected, rows, state)
        .isTrue();
  }

  private static List<ObjectNode> rows(String rule) {
    if (API.get("/api/v1/history/series?measurement=" + rule).get("items").isEmpty()) {
      return List.of();
    }
    Api.Answer answer =
        API.post("/api/v1/history/sql", json("{'sql': 'FROM " + rule + "'}")).is(200);
    API.delete("/api/v1/history/measurements/" + rule).is(204);
    List<ObjectNode> rows = new ArrayList<>();
    for (JsonNode values : answer.get("rows")) {
      rows.add(Json.MAPPER.createObjectNode());
      for (int i = 0; i < values.size(); i++) {
        rows.getLast().set(answer.get("columns").get(i).asString(), values.get(i));
      }
    }
    return rows;
  }

  private static boolean matches(List<ObjectNode> rows, JsonNode expected) {
    return rows.size() == expected.size()
        && expected
            .valueStream()
            .allMatch(
                expectedRow ->
                    rows.stream()
                        .anyMatch(
                            row ->
                                expectedRow
                                    .propertyStream()
                                    .allMatch(
                                        column ->
                                            isSame(
                                                column.getKey(),
                                                column.getValue(),
                                                row.path(column.getKey())))));
  }

  private static boolean isSame(String column, JsonNode expected, JsonNode found) {
    if (column.equals("time")) {
      return Instant.parse(expected.asString())
          .equals(Instant.parse(found.asString()).truncatedTo(ChronoUnit.MICROS));
    }
    return expected.isNumber() && found.isNumber()
        ? expected.decimalValue().compareTo(found.decimalValue()) == 0
        : expected.equals(found) || (expected.isNull() && found.isMissingNode());
  }
}
