package io.relais.plugins.sql;

import static io.relais.node.loader.Configured.load;
import static io.relais.node.loader.Configured.sink;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.relais.node.extension.Plugins;
import io.relais.node.loader.ConfigurationSchema;
import io.relais.node.loader.KnownKey;
import io.relais.spi.SetBy;
import io.relais.spi.Sink;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SqlSettingsTest {
  private static final String POSTGRES = "type=postgresql database=d username=u ";

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        POSTGRES + "url=postgresql://h token=hunter2 | token",
        POSTGRES + "url=postgresql://h/?socketFactory=x | url must look like",
        POSTGRES + "url=postgresql://u:hunter2@h | url must look like",
        POSTGRES + "url=postgresql://localhost,h | url must look like"
      })
  void a_mistake_in_a_sink_is_explained_without_secrets(String keys, String message) {
    assertThatThrownBy(() -> sink(keys))
        .hasMessageContaining(message)
        .hasMessageNotContaining("hunter2");
  }

  @ParameterizedTest
  @CsvSource({
    "url=postgresql://h, true",
    "url=postgres://h, true",
    "url=postgresql://h insecure=true, false",
    "url=postgresql://[::1]:5433, false"
  })
  void postgresql_on_another_machine_needs_verified_tls(String keys, boolean verified) {
    var destination = (PostgresSinkSettings) sink(POSTGRES + keys);

    assertThat(destination.verified()).isEqualTo(verified);
  }

  @ParameterizedTest
  @ValueSource(strings = {POSTGRES + "url=postgresql://h password=hunter2"})
  void sink_settings_include_secrets_in_equals_but_never_print_them(String keys) {
    Sink.Settings settings = sink(keys);

    assertThat(settings).isEqualTo(sink(keys)).isNotEqualTo(sink(keys + "3"));
    assertThat(settings + settings.address()).doesNotContain("hunter2");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "url=mysql://db/mqtt?allowLocalInfile=true username=u query=${username} | must look like postgresql://",
        "url=mysql://u:p@db/mqtt username=u query=${username} | contains a user",
        "url=mysql://db/mqtt username=u query=${password} | unknown placeholder",
        "url=mysql://db/mqtt username=u query=SELECT | has no placeholder"
      })
  void a_mistake_in_the_directory_is_explained(String keys, String message) {
    assertThatThrownBy(() -> load("authentication.sql", keys))
        .hasMessageContaining(message)
        .hasMessageNotContaining("hunter2");
  }

  @ParameterizedTest
  @ValueSource(strings = {"sql", "sql.url", "sql.query", "sql.hash.algorithm"})
  void the_api_cannot_change_how_a_secret_of_the_file_is_used(String key) {
    var schema = new ConfigurationSchema(Plugins.onClassPath());

    assertThat(schema.key("authentication." + key)).map(KnownKey::setBy).hasValue(SetBy.FILE);
  }

  @ParameterizedTest
  @CsvSource({"db, false, true", "db, true, false", "localhost, false, false"})
  void a_database_on_another_machine_needs_tls(String host, boolean insecure, boolean isVerified) {
    String keys =
        "url=mysql://%s/mqtt insecure=%s username=u query=${username}".formatted(host, insecure);

    var directory =
        (SqlDirectory)
            load("authentication.sql", keys)
                .configuration()
                .authentication()
                .directories()
                .values()
                .iterator()
                .next()
                .directory();

    assertThat(directory.isVerified()).isEqualTo(isVerified);
  }
}
