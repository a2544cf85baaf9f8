package io.relais.plugins.redis;

import static io.relais.node.loader.Configured.load;
import static io.relais.node.loader.Configured.sink;
import static io.relais.node.loader.Configured.source;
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

class RedisSettingsTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "url=redis://h stream=s password=hunter2 | without TLS",
        "url=rediss://h | stream is missing",
        "url=rediss://h stream=s max-length=-1 | it must be 0 to"
      })
  void a_mistake_in_a_sink_is_explained_without_secrets(String keys, String message) {
    assertThatThrownBy(() -> sink("type=redis " + keys))
        .hasMessageContaining(message)
        .hasMessageNotContaining("hunter2");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "to=a | stream is missing",
        "to=a stream=s start=now | choose one of earliest, latest"
      })
  void a_mistake_in_a_source_is_explained(String keys, String message) {
    assertThatThrownBy(() -> source("type=redis url=rediss://h " + keys))
        .hasMessageContaining(message)
        .hasMessageNotContaining("hunter2");
  }

  @ParameterizedTest
  @ValueSource(strings = {"type=redis url=rediss://h stream=s password=hunter2"})
  void sink_settings_include_secrets_in_equals_but_never_print_them(String keys) {
    Sink.Settings settings = sink(keys);

    assertThat(settings).isEqualTo(sink(keys)).isNotEqualTo(sink(keys + "3"));
    assertThat(settings + settings.address()).doesNotContain("hunter2");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "url=redis://db | without TLS",
        "url=rediss://db key=users | must contain ${username}"
      })
  void a_mistake_in_the_directory_is_explained(String keys, String message) {
    assertThatThrownBy(() -> load("authentication.redis", keys))
        .hasMessageContaining(message)
        .hasMessageNotContaining("hunter2");
  }

  @ParameterizedTest
  @ValueSource(strings = {"redis.ca"})
  void the_api_cannot_change_how_a_secret_of_the_file_is_used(String key) {
    var schema = new ConfigurationSchema(Plugins.onClassPath());

    assertThat(schema.key("authentication." + key)).map(KnownKey::setBy).hasValue(SetBy.FILE);
  }
}
