package io.relais.benchmarks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/// Tests which benchmarks the arguments of `testing/benchmarks/micro` select.
final class MicroTest {
  private static final String MATCH = "io.relais.benchmarks.micro.TopicTreeBenchmark.match";
  private static final String OUTPUT = "io.relais.broker.OutputBenchmark.messageForMany";

  @Test
  void without_a_name_all_are_measured() {
    assertThat(chosen(List.of(), MATCH)).isTrue();
    assertThat(chosen(List.of("--quick"), OUTPUT)).isTrue();
  }

  @Test
  void a_benchmark_is_selected_by_all_or_part_of_its_name_in_the_table() {
    assertThat(chosen(List.of("TopicTree.match"), MATCH)).isTrue();
    assertThat(chosen(List.of("topictree"), MATCH)).isTrue();
    assertThat(chosen(List.of("TopicTree.put"), MATCH)).isFalse();
    assertThat(chosen(List.of("codec", "output"), OUTPUT)).isTrue();
  }

  @Test
  void the_error_for_an_unknown_option_points_to_help() {
    assertThatThrownBy(() -> Micro.Asked.parse(List.of("--fast"))).hasMessageContaining("--help");
  }

  private static boolean chosen(List<String> words, String measurement) {
    return Micro.Asked.parse(words).patterns().stream()
        .anyMatch(pattern -> Pattern.compile(pattern).matcher(measurement).find());
  }
}
