package io.relais.lab;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class PlanTest {
  @Test
  void consecutive_seeds_go_through_all_faults() {
    assertThat(LongStream.range(-3, Fault.all().size() - 3).mapToObj(Plan::of))
        .extracting(plan -> plan.faults().getLast())
        .containsExactlyInAnyOrderElementsOf(Fault.all());
  }

  @Test
  void a_round_can_be_reproduced_from_its_seed_and_fault_names() {
    for (long seed = 0; seed < 1_000; seed++) {
      Plan plan = Plan.of(seed);

      assertThat(Plan.of(seed, plan.names())).isEqualTo(plan);
    }
  }

  @Test
  void wrong_faults_are_refused_with_advice() {
    assertThatThrownBy(() -> Plan.of(1, "flood")).hasMessageContaining("Choose from [kill, ");
    assertThatThrownBy(() -> Plan.of(1, "kill+pause")).hasMessageContaining("comma");
  }
}
