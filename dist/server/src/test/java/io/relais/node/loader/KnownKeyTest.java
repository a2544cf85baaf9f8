package io.relais.node.loader;

import static org.assertj.core.api.Assertions.assertThat;

import io.relais.node.extension.Plugins;
import io.relais.runtime.settings.Effect;
import io.relais.spi.SetBy;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

class KnownKeyTest {
  private static final ConfigurationSchema SCHEMA = new ConfigurationSchema(Plugins.onClassPath());

  @ParameterizedTest
  @CsvSource({
    "limits.queue-messages, NOW",
    "limits.payload-bytes, CONNECT",
    "limits.flapping.window, NOW",
    "limits.disk-reserve-bytes, RESTART",
    "listeners.3.bind, LISTENER",
    "listeners.3.tls.key, LISTENER",
    "listeners.3.max-connections, CONNECT",
    "authentication.jwt.issuer, CONNECT",
    "mqtt.redirect.to, CONNECT",
    "mqtt.acknowledge-topics.0.level, RESTART",
    "log.level, NOW",
    "admin.bind, RESTART",
    "store, RESTART",
  })
  void a_setting_declares_when_a_change_takes_effect(String key, Effect effect) {
    assertThat(SCHEMA.key(key)).map(KnownKey::effect).hasValue(effect);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "limits.queue-message | is not a known setting; did you mean limits.queue-messages?",
        "limits | is a section; specify one of its settings, like limits.payload-bytes",
        "authentication.http | is a section; specify one of its settings, like authentication.http.url",
        "listeners.0.bind | belongs to an entry of a list; set listeners as a whole",
        "listeners.first | is not a known setting",
        "queue-messages | is not a known setting; did you mean limits.queue-messages?",
        "foo | is not a known setting; settings begin with node, cluster, data, store, listeners",
        "admin.password | is a secret, which Relais does not store",
        "data | can only be set in the file, in the environment or with an option",
        "authorization.rules | is set by PUT /api/v1/authorization/rules",
        "authorization.rules.0.filter | is set by PUT /api/v1/authorization/rules",
        "rewrite | is set by PUT /api/v1/rewrite",
        "acme.dns-hook | can only be set in the file",
        "admin.oidc.issuer | can only be set in the file",
      })
  void a_setting_that_the_api_cannot_change_is_refused_with_the_reason(String key, String reason) {
    assertThat(SCHEMA.problemWithSetting(key)).startsWith(reason);
  }

  @Test
  void lists_optional_sections_and_single_values_can_be_set() {
    assertThat(SCHEMA.problemWithSetting("listeners")).isNull();
    assertThat(SCHEMA.problemWithSetting("mqtt.acknowledge-topics")).isNull();
    assertThat(SCHEMA.problemWithSetting("authentication.http.url")).isNull();
    assertThat(SCHEMA.problemWithSetting("limits.queue-bytes")).isNull();
  }

  /// A setting requires an administrator by default. This test lists the settings whose definitions
  /// override that default.
  @Test
  void a_scoped_api_key_can_change_only_limits_and_nobody_can_change_file_only_settings() {
    Map<SetBy, List<String>> keys =
        ConfigurationLoader.load(ConfigurationLoader.Sources.none()).settings().stream()
            .map(Setting::key)
            .collect(Collectors.groupingBy(key -> SCHEMA.key(key).orElseThrow().setBy()));

    assertThat(keys.get(SetBy.SCOPE)).isNotEmpty().allMatch(key -> key.startsWith("limits."));
    assertThat(keys.get(SetBy.FILE))
        .containsExactlyInAnyOrder(
            "node.id",
            "data",
            "store",
            "listeners.0.password-file",
            "listeners.1.password-file",
            "admin.password",
            "admin.trusted-proxies",
            "admin.frame-ancestors",
            "admin.oidc",
            "admin.hsts",
            "acme",
            "proxy",
            "secrets.key",
            "secrets.key-file",
            "limits.store-cache-bytes",
            "limits.plugin-timeout",
            "plugins",
            "authentication.sql",
            "authentication.redis",
            "authentication.ldap",
            "authorization.no-match",
            "reload-on-change");
    assertThat(SCHEMA.key("webhooks.0.headers.0.value-file"))
        .map(KnownKey::setBy)
        .hasValue(SetBy.FILE);
    assertThat(SCHEMA.key("webhooks.0.headers.0.value-file"))
        .map(KnownKey::setBy)
        .hasValue(SetBy.FILE);
    assertThat(SCHEMA.key("webhooks.0.attempts"))
        .map(KnownKey::setBy)
        .hasValue(SetBy.ADMINISTRATOR);
  }

  @Test
  void the_reading_path_of_a_rule_needs_cluster_format_5() {
    JsonNode rule = JsonMapper.shared().valueToTree(Map.of("filter", "a", "reading-path", "*"));

    assertThat(SCHEMA.newKeyIn("telemetry.rules.air", rule, 4))
        .hasValue("telemetry.rules.air.reading-path");
    assertThat(SCHEMA.newKeyIn("telemetry.rules.air", rule, 5)).isEmpty();
  }

  @Test
  void secrets_are_found_at_any_nesting_depth() {
    JsonNode hooks =
        JsonMapper.shared()
            .readTree(
                """
                [{"name": "a", "url": "https://example.com/a/secret?secret",
                  "headers": [{"name": "X"}, {"name": "Y", "value": "secret"}], "other": "secret"}]
                """);

    assertThat(SCHEMA.newKeyIn("webhooks", hooks, 3)).hasValue("webhooks.0.headers.1.value");
    assertThat(SCHEMA.shown("webhooks", hooks).toString())
        .contains("https://example.com/a/...")
        .contains("\"Y\"")
        .doesNotContain("secret");
    assertThat(SCHEMA.shown("no.key", hooks).toString()).doesNotContain("secret");
  }
}
