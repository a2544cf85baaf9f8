package io.relais.benchmarks;

import static org.assertj.core.api.Assertions.assertThat;

import io.relais.benchmarks.Broker.Nats;
import io.relais.benchmarks.Comparison.Reading;
import java.util.List;
import org.junit.jupiter.api.Test;

class VerdictTest {
  private static final List<Double> STEADY = List.of(100.0, 102.0, 98.0);

  @Test
  void a_higher_cost_and_a_lower_rate_are_worse_and_the_opposites_are_better() {
    var ours = new Nats("ours");
    var theirs = new Nats("theirs");
    var comparison = new Comparison(ours, theirs);

    for (double value : STEADY) {
      comparison.add(ours, Reading.cost("higher cost", value * 1.2));
      comparison.add(theirs, Reading.cost("higher cost", value));
      comparison.add(ours, Reading.cost("lower cost", value * 0.8));
      comparison.add(theirs, Reading.cost("lower cost", value));
      comparison.add(ours, Reading.rate("higher rate", value * 1.2));
      comparison.add(theirs, Reading.rate("higher rate", value));
      comparison.add(ours, Reading.rate("lower rate", value * 0.8));
      comparison.add(theirs, Reading.rate("lower rate", value));
    }

    assertThat(comparison.figures(Verdict.WORSE)).containsExactly("higher cost", "lower rate");
    assertThat(comparison.figures(Verdict.BETTER)).containsExactly("lower cost", "higher rate");
  }

  @Test
  void a_small_difference_does_not_count_however_steady_it_is() {
    assertThat(Verdict.of(List.of(107.0, 108.0, 106.0), STEADY, false)).isEqualTo(Verdict.SAME);
  }

  @Test
  void one_slow_round_does_not_count() {
    assertThat(Verdict.of(List.of(100.0, 500.0, 99.0), STEADY, false)).isEqualTo(Verdict.SAME);
  }

  @Test
  void a_difference_is_unclear_while_the_rounds_overlap() {
    assertThat(Verdict.of(List.of(130.0, 140.0, 101.0), STEADY, false)).isEqualTo(Verdict.UNCLEAR);
  }

  @Test
  void two_rounds_do_not_show_the_noise() {
    assertThat(Verdict.of(List.of(9.0, 9.0), List.of(1.0, 1.0), false)).isEqualTo(Verdict.UNCLEAR);
  }

  @Test
  void a_missing_round_gives_no_verdict() {
    assertThat(Verdict.of(STEADY, List.of(1.0, 1.0), false)).isEqualTo(Verdict.UNCLEAR);
  }
}
