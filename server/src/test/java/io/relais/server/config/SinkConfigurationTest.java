package io.relais.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.relais.telemetry.sink.Destination;
import io.relais.telemetry.sink.Endpoint;
import io.relais.telemetry.sink.InfluxDestination;
import io.relais.telemetry.sink.PostgresDestination;
import io.relais.telemetry.sink.Secret;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SinkConfigurationTest {
  private static final String POSTGRES = "type=postgresql database=d username=u ";

  private static SinkConfiguration sink(String keys) {
    List<String> set = Stream.of(keys.split(" ")).map(key -> "telemetry.sinks.db." + key).toList();
    var sources = new ConfigurationLoader.Sources(null, Map.of(), List.of(), set);
    return Objects.requireNonNull(
        ConfigurationLoader.load(sources).configuration().telemetry().sinks().get("db"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "type=influxdb url=https://h | database is missing",
        "type=influxdb url=https://h bucket=b | bucket does not apply to InfluxDB with version: 1",
        "type=influxdb url=https://h version=2 bucket=b | org is missing",
        "type=influxdb url=https://h version=4 database=d | it must be 1 to 3",
        "type=influxdb url=https://h?p=hunter2 database=d | url has parameters",
        "type=http url=http://h | use https, or set insecure",
        "type=http url=https://h:70000 | it must be 1 to 65535",
        "type=http url=https://h password=hunter2 | username is missing",
        "type=http url=https://h username=u token=hunter2 | set only one of them",
        POSTGRES + "url=postgresql://h token=hunter2 | token does not apply to PostgreSQL",
        POSTGRES + "url=postgresql://h/?socketFactory=x | url is not like",
        POSTGRES + "url=postgresql://u:hunter2@h | url is not like",
        POSTGRES + "url=postgresql://localhost,h | url is not like"
      })
  void mistakes_are_explained_without_secrets(String keys, String message) {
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
    var destination = (PostgresDestination) sink(POSTGRES + keys).destination();

    assertThat(destination.verified()).isEqualTo(verified);
  }

  @ParameterizedTest
  @CsvSource({"version=2 org=o bucket=plant, Token", "version=3 database=plant, Bearer"})
  void each_version_of_influxdb_gets_its_kind_of_token(String keys, String scheme) {
    var destination =
        (InfluxDestination) sink("type=influxdb url=https://h token=t " + keys).destination();

    assertThat(destination.database()).isEqualTo("plant");
    assertThat(destination.endpoint().headers())
        .containsExactly(new Endpoint.Plain("Authorization", scheme + " ", new Secret("t", null)));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "type=http url=https://h/hunter2?key=hunter2 headers.0.name=Key headers.0.value=hunter2",
        "type=influxdb url=https://h database=d username=u password=hunter2",
        POSTGRES + "url=postgresql://h password=hunter2"
      })
  void a_destination_compares_its_secrets_but_does_not_show_them(String keys) {
    Destination destination = sink(keys).destination();

    assertThat(destination)
        .isEqualTo(sink(keys).destination())
        .isNotEqualTo(sink(keys + "3").destination());
    assertThat(sink(keys) + destination.address() + destination).doesNotContain("hunter2");
  }
}
