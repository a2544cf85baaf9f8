package io.relais.node.config;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.relais.node.extension.Plugins;
import io.relais.node.loader.ConfigurationLoader;
import io.relais.node.loader.ConfigurationSchema;
import io.relais.node.loader.Loaded;
import io.relais.node.loader.Stored;
import io.relais.plugins.http.HttpSinkSettings;
import io.relais.rules.rule.Rule;
import io.relais.spi.Units;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

class TelemetryConfigurationTest {
  private static final ConfigurationSchema SCHEMA = new ConfigurationSchema(Plugins.onClassPath());
  private static final String SINK =
      "telemetry: {sinks: {Plant_db: {type: http, url: 'https://good.example'}}}";
  private static final String TOKEN = "RELAIS_TELEMETRY_SINKS_PLANT_DB_TOKEN";

  @TempDir private Path folder;

  @Test
  void a_rule_gets_all_its_settings_from_the_file() throws IOException {
    Loaded loaded =
        load(
            """
        telemetry:
          rules:
            plant:
              filter: plant/{site}
              retention: 365d
              fields: [{from: t, name: temp, scale: 0.1}]
              time-field: ts
              time-unit: ms
              alarms: [{name: hot, field: temp, tags: ['site:a:b'], above: 8, duration: 5m}]
        """,
            Map.of(),
            Stored.NONE);

    assertThat(loaded.configuration().telemetry().rules().values())
        .map(rule -> rule.rule("plant"))
        .containsExactly(
            new Rule(
                "plant",
                "plant/{site}",
                List.of("history"),
                Duration.ofDays(365),
                List.of(new Rule.Mapping("t", "temp", 0.1, 0)),
                false,
                "ts",
                TimeUnit.MILLISECONDS,
                List.of(
                    new Rule.Condition(
                        "hot",
                        "temp",
                        Map.of("site", "a:b"),
                        8.0,
                        null,
                        Duration.ofMinutes(5),
                        null))));
    assertThat(loaded.settings()).allMatch(setting -> SCHEMA.key(setting.key()).isPresent());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"", "telemetry:", "telemetry:\n  rules:", "telemetry: {rules: {c: {filter: c}}}"})
  void entries_of_all_sources_coexist(String yaml) throws IOException {
    Stored stored = stored("telemetry.rules.a", "{'filter': 'a'}");

    assertThat(load(yaml, Map.of(), stored).configuration().telemetry().rules()).containsKey("a");
    assertThat(
            load(
                    yaml,
                    Map.of(
                        "RELAIS_TELEMETRY_RULES_MY_B_FILTER",
                        "b",
                        "RELAIS_TELEMETRY_RULES_MY_B_OTHER_FIELDS",
                        "true"),
                    stored,
                    "telemetry.rules.c.filter=c",
                    "telemetry.rules.c.fields.0.from=x")
                .configuration()
                .telemetry()
                .rules())
        .containsOnlyKeys("a", "my-b", "c");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
      store: disk                                                | never
      store: memory                                              | 30d
      {store: memory, telemetry: {history: {series: 5}}}         | 30d
      {store: memory, telemetry: {history: {retention: never}}}  | never
      """)
  void only_a_history_in_memory_has_a_retention_by_default(String yaml, String retention)
      throws IOException {
    var history = load(yaml, Map.of(), Stored.NONE).configuration().telemetry().history();

    assertThat(Units.duration(requireNonNull(history).retention())).isEqualTo(retention);
  }

  @Test
  void the_api_adds_nothing_to_a_sink_that_has_a_secret() throws IOException {
    String evil = "{'type': 'http', 'url': 'https://evil.example', 'insecure': true}";

    Loaded loaded = load(SINK, Map.of(TOKEN, "hush"), stored("telemetry.sinks.Plant_db", evil));

    assertThat(loaded.configuration().telemetry().sinks().values())
        .map(sink -> ((HttpSinkSettings) sink.settings()).http())
        .map(http -> http.url() + " " + http.token() + " " + http.insecure())
        .containsExactly("https://good.example hush false");
    assertThat(loaded.warnings()).anyMatch(warning -> warning.contains("Plant_db is set in"));
    assertThat(loaded.settings().toString()).doesNotContain("hush");
    assertThatThrownBy(
            () -> load("", Map.of(TOKEN, "hush"), stored("telemetry.sinks.plant-db", evil)))
        .hasMessageContaining("plant-db.type is missing");
    assertThat(SCHEMA.problemWithSetting("telemetry.sinks.Plant_db.url")).contains("as a whole");
    assertThat(SCHEMA.problemWithSetting("telemetry.sinks")).startsWith("is a section");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{'token-file': 'x'}",
        "{'password-file': 'x'}",
        "{'headers': [{'value-file': 'x'}]}"
      })
  void the_api_cannot_set_paths_of_secret_files(String sink) {
    assertThat(SCHEMA.problemWithSetting("telemetry.sinks.a", json(sink))).contains("in the file");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
      rules: {a.b: {filter: a}}                         | rules.a.b is not a valid name
      rules: {a: {filter: a}, A: {filter: a}}           | rules.A is not unique
      rules: [a]                                        | rules is a list
      rules: {a: {filter: ""}}                          | rules.a.filter is missing
      rules: {a: {retention: 1d}}                       | rules.a.filter is missing
      rules: {a: {database: true, format: csv}}         | rules.a.format does not apply to a database
      rules: {Relais: {database: true}}                 | rules.Relais is reserved
      rules: {a: {filter: $SYS}}                        | rules.a.filter must not start with $
      rules: {a: {filter: a, to: []}}                   | rules.a.to is empty
      rules: {a: {filter: a, to: [db]}}                 | rules.a.to needs the sink 'db'
      rules: {a: {fields: [{from: a, scale: NaN}]}}     | rules.a.fields.0.scale is 'NaN'
      rules: {a: {alarms: [{name: a}]}}                 | rules.a.alarms.0.above is missing
      rules: {a: {alarms: [{name: a, above: 1}]}}       | rules.a.alarms.0.field is missing
      sinks: {alarms: {type: http, url: "https://a.b"}} | sinks.alarms has a reserved name
      history: {memory-bytes: 1MiB}                     | history.memory-bytes is 1MiB
      """)
  void errors_name_their_setting(String yaml, String problem) {
    assertThatThrownBy(() -> load("telemetry: {" + yaml + "}", Map.of(), Stored.NONE))
        .hasMessageContaining("telemetry." + problem);
  }

  private Loaded load(String yaml, Map<String, String> environment, Stored stored, String... set)
      throws IOException {
    Path file = Files.writeString(folder.resolve("relais.yaml"), yaml);
    return ConfigurationLoader.load(
        new ConfigurationLoader.Sources(file, environment, List.of(), List.of(set)), stored);
  }

  private static Stored stored(String key, String value) {
    return new Stored(1, Map.of(key, json(value)));
  }

  private static JsonNode json(String text) {
    return JsonMapper.shared().readTree(text.replace('\'', '"'));
  }
}
