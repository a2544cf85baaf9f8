package io.relais.node.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.relais.node.loader.ConfigurationLoader;
import io.relais.node.loader.InvalidConfiguration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PskConfigurationTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "transport=tls psk.file=missing | missing",
        "psk.file=pom.xml | only with the tls transport",
        "transport=tls psk.file=pom.xml tls.certificate=pom.xml | cannot be combined"
      })
  void a_mistake_gives_one_error(String settings, String message) {
    List<String> all =
        Stream.of((settings + " bind=127.0.0.1:0").split(" "))
            .map(setting -> "listeners.0." + setting)
            .toList();

    var invalid =
        catchThrowableOfType(
            InvalidConfiguration.class,
            () ->
                ConfigurationLoader.load(
                    new ConfigurationLoader.Sources(null, Map.of(), List.of(), all)));

    assertThat(invalid.problems()).singleElement().asString().contains(message);
  }
}
