package io.relais.plugins.kafka;

import static io.relais.node.loader.Configured.sink;
import static io.relais.node.loader.Configured.source;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.relais.spi.Sink;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class KafkaSettingsTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "url=kafka://h topic=t | without TLS",
        "url=kafkas://h | topic is missing",
        "url=kafkas://h topic=a/b | is not a valid Kafka topic name",
        "url=kafkas://h topic=t password=hunter2 | username is missing"
      })
  void a_mistake_in_a_sink_is_explained_without_secrets(String keys, String message) {
    assertThatThrownBy(() -> sink("type=kafka " + keys))
        .hasMessageContaining(message)
        .hasMessageNotContaining("hunter2");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {"to=a | topic is missing", "to=a/# topic=t | must be a topic without wildcards"})
  void a_mistake_in_a_source_is_explained(String keys, String message) {
    assertThatThrownBy(() -> source("type=kafka url=kafkas://h " + keys))
        .hasMessageContaining(message)
        .hasMessageNotContaining("hunter2");
  }

  @ParameterizedTest
  @ValueSource(strings = {"type=kafka url=kafkas://h topic=t username=u password=hunter2"})
  void sink_settings_include_secrets_in_equals_but_never_print_them(String keys) {
    Sink.Settings settings = sink(keys);

    assertThat(settings).isEqualTo(sink(keys)).isNotEqualTo(sink(keys + "3"));
    assertThat(settings + settings.address()).doesNotContain("hunter2");
  }

  @Test
  void a_sink_requires_the_topic_levels_that_its_key_and_partition_refer_to() {
    assertThat(
            sink("type=kafka url=kafkas://h topic=t key={site}-{client} partition={line}").levels())
        .containsExactly("site", "line");
  }
}
