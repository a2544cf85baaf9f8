package io.relais.node;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FeatureFactoriesTest {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "io.relais.features.alarms.AlarmsFeature$Factory",
        "io.relais.features.discovery.DiscoveryFeature$Factory"
      })
  void a_fat_jar_that_has_lost_a_service_file_is_refused(String kept) {
    assertThatIllegalStateException()
        .isThrownBy(() -> FeatureFactories.requireListed(List.of(kept), _ -> true))
        .withMessageContaining("merge the files in META-INF/services");
    assertThatCode(() -> FeatureFactories.requireListed(List.of(kept), kept::equals))
        .doesNotThrowAnyException();
  }
}
