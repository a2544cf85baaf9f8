package io.relais.plugins.http;

import static io.relais.node.loader.Configured.sink;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.relais.spi.Sink;
import io.relais.spi.toolkit.Endpoint;
import io.relais.spi.toolkit.Secret;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class HttpSettingsTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "type=influxdb url=https://h | database is missing",
        "type=influxdb url=https://h bucket=b | bucket does not apply to InfluxDB version 1",
        "type=influxdb url=https://h version=2 bucket=b | org is missing",
        "type=influxdb url=https://h version=4 database=d | it must be 1 to 3",
        "type=influxdb url=https://h?p=hunter2 database=d | url has parameters",
        "type=http url=http://h | use https, or set insecure",
        "type=http url=https://h:70000 | it must be 1 to 65535",
        "type=http url=https://h password=hunter2 | username is missing",
        "type=http url=https://h username=u token=hunter2 | set only one of them",
        "type=http url=https://h database=d | database does not apply to HTTP",
        "type=influxdb url=https://h version=3 database=d username=u | username does not apply to InfluxDB version 3",
        "type=htp url=https://h | did you mean http?"
      })
  void a_mistake_in_a_sink_is_explained_without_secrets(String keys, String message) {
    assertThatThrownBy(() -> sink(keys))
        .hasMessageContaining(message)
        .hasMessageNotContaining("hunter2");
  }

  @ParameterizedTest
  @CsvSource({"version=2 org=o bucket=plant, Token", "version=3 database=plant, Bearer"})
  void each_version_of_influxdb_gets_its_kind_of_token(String keys, String scheme) {
    var destination = (InfluxSinkSettings) sink("type=influxdb url=https://h token=t " + keys);

    assertThat(destination.target()).isEqualTo("plant");
    assertThat(destination.endpoint().headers())
        .containsExactly(new Endpoint.Plain("Authorization", scheme + " ", new Secret("t", null)));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "type=http url=https://h/hunter2?key=hunter2 headers.0.name=Key headers.0.value=hunter2",
        "type=influxdb url=https://h database=d username=u password=hunter2"
      })
  void sink_settings_include_secrets_in_equals_but_never_print_them(String keys) {
    Sink.Settings settings = sink(keys);

    assertThat(settings).isEqualTo(sink(keys)).isNotEqualTo(sink(keys + "3"));
    assertThat(settings + settings.address()).doesNotContain("hunter2");
  }

  @Test
  void a_setting_of_another_sink_type_is_accepted_if_it_has_its_default_value() {
    assertThat(sink("type=http url=https://h version=1"))
        .isEqualTo(sink("type=http url=https://h"));
  }
}
