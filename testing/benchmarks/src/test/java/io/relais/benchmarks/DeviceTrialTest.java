package io.relais.benchmarks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

final class DeviceTrialTest {
  private final Bench bench = new Bench(Path.of("unused"), Children.endedAtExit());

  @Test
  void each_cold_load_gets_a_broker_and_the_warm_loads_of_a_variant_share_one() {
    var loads = DeviceLoad.choose("--loads", "pairs-5k,fanout-1k-tls,pairs-1k");

    var trials = DeviceTrial.plan(bench, loads, List.of("cold", "warm"), 8);

    assertThat(trials.keySet())
        .containsExactly("pairs-1k", "pairs-5k", "fanout-1k-tls", "warm", "warm-tls");
    assertThat(trials).containsEntry("warm", new DeviceTrial(bench, loads.subList(0, 2), true, 8));
  }

  @Test
  void the_error_for_an_unknown_load_lists_the_known_loads() {
    assertThatThrownBy(() -> DeviceLoad.choose("--loads", "pairs"))
        .isInstanceOf(UsageException.class)
        .hasMessageContainingAll("--loads", "pairs-1k", "shared-5k-persistent");
  }
}
