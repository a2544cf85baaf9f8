package io.relais.plugins.rabbitmq;

import static io.relais.node.loader.Configured.sink;
import static io.relais.node.loader.Configured.source;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.relais.spi.Sink;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class RabbitMqSettingsTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "url=amqp://h | without TLS",
        "url=amqps://h queue=q exchange=e | names one queue",
        "url=amqps://h password=hunter2 | username is missing"
      })
  void a_mistake_in_a_sink_is_explained_without_secrets(String keys, String message) {
    assertThatThrownBy(() -> sink("type=rabbitmq " + keys))
        .hasMessageContaining(message)
        .hasMessageNotContaining("hunter2");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {"to=a | queue is missing"})
  void a_mistake_in_a_source_is_explained(String keys, String message) {
    assertThatThrownBy(() -> source("type=rabbitmq url=amqps://h " + keys))
        .hasMessageContaining(message)
        .hasMessageNotContaining("hunter2");
  }

  @ParameterizedTest
  @ValueSource(strings = {"type=rabbitmq url=amqps://h username=u password=hunter2"})
  void sink_settings_include_secrets_in_equals_but_never_print_them(String keys) {
    Sink.Settings settings = sink(keys);

    assertThat(settings).isEqualTo(sink(keys)).isNotEqualTo(sink(keys + "3"));
    assertThat(settings + settings.address()).doesNotContain("hunter2");
  }

  @ParameterizedTest
  @CsvSource({"format=point, (amq.topic)", "exchange=e, (e)", "queue=q, (q)"})
  void the_address_names_the_exchange_or_the_queue(String keys, String end) {
    assertThat(sink("type=rabbitmq url=amqps://h " + keys).address()).endsWith(end);
  }
}
