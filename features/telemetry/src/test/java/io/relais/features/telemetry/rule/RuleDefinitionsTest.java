package io.relais.features.telemetry.rule;

import static org.assertj.core.api.Assertions.assertThat;

import io.relais.api.Json;
import io.relais.api.RuleDefinition;
import io.relais.node.loader.ConfigurationLoader;
import io.relais.rules.rule.Rule;
import io.relais.rules.rule.TelemetryRuleConfiguration;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

class RuleDefinitionsTest {
  @Test
  void the_parsed_rule_and_the_api_have_the_same_settings_as_the_configuration() {
    List<String> keys = keys("", TelemetryRuleConfiguration.class);

    assertThat(keys("", RuleDefinition.class)).as("RuleDefinition").hasSameElementsAs(keys);
    assertThat(keys("", Rule.class))
        .filteredOn(key -> !key.equals(".name"))
        .as("Rule, in which an empty filter stands for a database")
        .hasSameElementsAs(keys.stream().filter(key -> !key.equals(".database")).toList());
  }

  @Test
  void a_rule_definition_survives_a_round_trip() {
    String rule =
        """
        {"filter": "plant/{site}", "to": ["history", "cloud"], "retentionSeconds": 60,
         "fields": [{"from": "t", "name": "temp", "scale": 0.5, "offset": 2.0, "type": "number",
                     "map": ["low=0.5", "ON=10"], "unit": "K"}],
         "otherFields": true, "timeField": "ts", "timeUnit": "us",
         "alarms": [{"name": "hot", "field": "temp", "tags": ["a:b:c", "site:lyon"], "above": 9.0,
                     "below": 1.0, "durationSeconds": 5, "silenceSeconds": null, "channels": ["me"]}],
         "format": "protobuf", "proto": "message M {}", "protoMessage": "M", "readings": "r",
         "nameField": "n", "valueField": "v", "tags": ["id"], "ignore": ["x"],
         "timeZone": "Europe/Paris", "timeFormat": "dd/MM/yyyy HH:mm:ss",
         "summaryRetentionSeconds": 120, "schema": "{}", "condition": "t > 1",
         "computed": [{"name": "twice", "expression": "2 * t"}],
         "republish": {"topic": "out", "split": true, "payload": "t", "addTime": true,
                       "addPublisher": false, "onChange": true, "throttleSeconds": 3,
                       "expirySeconds": 4, "qos": 1, "retain": false}}
        """;

    assertThat(shown(rule)).isEqualTo(Json.MAPPER.readTree(rule));
  }

  @Test
  void defaults_are_shown_only_for_fields_that_the_earliest_api_clients_know() {
    String definition =
        """
        {"filter": "a", "fields": [{"from": "t"}], "alarms": [{"name": "off", "silenceSeconds": 9}]}
        """;
    String expected =
        """
        {"filter": "a", "to": ["history"], "retentionSeconds": null,
         "fields": [{"from": "t", "name": "t", "scale": 1.0, "offset": 0.0}],
         "otherFields": false, "timeField": null, "timeUnit": null,
         "alarms": [{"name": "off", "field": null, "tags": [], "above": null, "below": null,
                     "durationSeconds": 0, "silenceSeconds": 9}]}
        """;

    assertThat(shown(definition)).isEqualTo(Json.MAPPER.readTree(expected));
  }

  @Test
  void a_fraction_of_a_second_is_rounded_up_so_that_a_throttle_is_not_shown_as_off() {
    JsonNode setting =
        Json.MAPPER.readTree(
            """
        {"filter": "a", "republish": {"topic": "b", "throttle": "500ms"}}
        """);

    RuleDefinition shown = RuleDefinitions.of(ConfigurationLoader.rule("air", setting).rule("air"));

    assertThat(shown.republish())
        .extracting(RuleDefinition.Republish::throttleSeconds)
        .isEqualTo(1L);
  }

  private static JsonNode shown(String definition) {
    JsonNode setting =
        RuleDefinitions.setting(Json.MAPPER.readValue(definition, RuleDefinition.class));
    Rule rule = ConfigurationLoader.rule("air", setting).rule("air");
    return Json.MAPPER.readTree(Json.MAPPER.writeValueAsString(RuleDefinitions.of(rule)));
  }

  private static List<String> keys(String path, Type type) {
    return switch (type) {
      case ParameterizedType list -> keys(path, list.getActualTypeArguments()[0]);
      case Class<?> part when part.isRecord() ->
          Stream.of(part.getRecordComponents())
              .flatMap(key -> keys(path + "." + key.getName(), key.getGenericType()).stream())
              .toList();
      default -> List.of(path.replace(".layout", "").replace("Seconds", ""));
    };
  }
}
