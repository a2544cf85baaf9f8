package io.relais.plugins.bridge;

import static io.relais.node.loader.Configured.load;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BridgeSettingsTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "url=mqtts://h | topics is missing",
        "url=mqtt://h topics.0.filter=a topics.0.direction=out | without TLS",
        "url=mqtts://h topics.0.filter=a topics.0.direction=out protocol=4 | choose 5.0, 3.1.1 or 3.1",
        "url=mqtts://h topics.0.filter=a topics.0.direction=out password=hunter2 | username is missing"
      })
  void a_mistake_is_explained_without_secrets(String keys, String message) {
    assertThatThrownBy(() -> load("bridges.up", keys))
        .hasMessageContaining(message)
        .hasMessageNotContaining("hunter2");
  }
}
