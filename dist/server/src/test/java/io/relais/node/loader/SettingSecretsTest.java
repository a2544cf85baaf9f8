package io.relais.node.loader;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.api.Json;
import io.relais.node.extension.Plugins;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

class SettingSecretsTest {
  private static final SettingSecrets SECRETS =
      new SettingSecrets(new ConfigurationSchema(Plugins.onClassPath()));

  private static Map<String, JsonNode> value(String key, String json) {
    return Map.of(key, Json.MAPPER.readTree(json.replace('\'', '"')));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
      bridges.a         | 'keep-alive': '5s', 'insecure': 'false' | true
      bridges.a         | 'url': 'mqtts://other'                  | false
      bridges.a         | 'check-host-name': false                | false
      bridges.a         | 'ca': '/other.pem'                      | false
      telemetry.sinks.a | 'topic': 'other'                        | true
      telemetry.sinks.a | 'token-url': 'https://other'            | false
      telemetry.sinks.a | 'insecure': true                        | false
      telemetry.sinks.a | 'type': 'redis'                         | false
      """)
  void a_stored_secret_is_kept_only_while_its_destination_is_unchanged(
      String key, String change, boolean stays) {
    String entry = "{'type': 'kafka', 'url': 'mqtts://own', 'password': %s}";

    JsonNode result =
        requireNonNull(
            SECRETS
                .unmasked(
                    value(key, entry.formatted("'********', " + change)),
                    value(key, entry.formatted(1234)))
                .get(key));

    assertThat(result.path("password").asString("none")).isEqualTo(stays ? "1234" : "none");
  }

  @Test
  void headers_follow_their_webhook_when_the_list_changes() {
    String hook =
        "{'name': '%1$s', 'url': 'https://own', 'headers': [{'name': 'K', 'value': '%1$s1'}, {'name': 'K', 'value': '%1$s2'}]}";
    var both = value("webhooks", "[" + hook.formatted("a") + ", " + hook.formatted("b") + "]");
    var last = value("webhooks", "[" + hook.formatted("b") + "]");

    assertThat(SECRETS.masked(last).toString()).doesNotContain("b1", "b2");
    assertThat(SECRETS.unmasked(SECRETS.masked(last), both)).isEqualTo(last);
  }

  @Test
  void a_missing_secret_is_never_used_and_survives_an_edit() {
    var missing =
        SECRETS.replace(
            value("telemetry.sinks.a", "{'type': 'http', 'url': 'https://own/a/b', 'token': 't'}"),
            (_, _) -> "$aes-gcm$0123456789abcdef$" + "A".repeat(40));

    assertThat(SECRETS.usable(missing).toString()).contains(".invalid").doesNotContain("aes-gcm");
    assertThat(SECRETS.unmasked(SECRETS.masked(missing), missing)).isEqualTo(missing);
  }
}
