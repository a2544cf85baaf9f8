package io.relais.benchmarks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.withinPercentage;

import io.relais.benchmarks.Placement.Rule;
import io.relais.benchmarks.Storm.BackOff;
import io.relais.benchmarks.Storm.Failure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class CellsTest {
  private static final int CLIENTS = 100_000;

  private final Population population = new Population(CLIENTS, 200, 1, 7);
  private final SplittableRandom random = new SplittableRandom(7);

  @Test
  void each_cost_is_in_its_source_and_in_the_saved_simulation() throws IOException {
    String saved = Files.readString(Path.of("results/cells.txt"));

    for (Cost cost : Cost.values()) {
      Path source = Path.of("../..", cost.source());
      assertThat(Files.readString(source)).as("%s in %s", cost, source).contains(cost.quote());
      assertThat(saved).as("%s", cost).contains(cost.quote());
    }
  }

  @Test
  void each_client_has_one_home_before_and_after_a_cell_is_added() {
    for (Rule rule : Rule.values()) {
      Placement before = Placement.of(population, rule, 9);

      Placement after = before.withAnotherCell();

      int[] counted = new int[10];
      IntStream.range(0, CLIENTS).forEach(client -> counted[after.home(client)]++);
      assertThat(after.sizes()).as("%s", rule).isEqualTo(counted);
      assertThat(Arrays.stream(before.sizes()).sum()).isEqualTo(CLIENTS);
      assertThat(before.movedIn(after)).isEqualTo(moved(before, after).length);
    }
  }

  @Test
  void adding_a_cell_moves_only_its_share_with_a_table_but_most_clients_with_modulo() {
    Placement table = Placement.of(population, Rule.CLIENT, 9);
    Placement modulo = Placement.of(population, Rule.MODULO, 9);

    Placement grown = table.withAnotherCell();

    assertThat(Arrays.stream(moved(table, grown)).map(grown::home).distinct()).containsExactly(9);
    assertThat(table.movedIn(grown)).isCloseTo(CLIENTS / 10, withinPercentage(2));
    assertThat(grown.fullest()).isCloseTo(CLIENTS / 10, withinPercentage(2));
    assertThat(modulo.movedIn(modulo.withAnotherCell()))
        .isCloseTo(CLIENTS * 9 / 10, withinPercentage(2));
  }

  @Test
  void a_site_stays_in_one_cell_unless_it_is_cut_into_parts() {
    Placement bySite = Placement.of(population, Rule.SITE, 9);
    Placement byPart = Placement.of(population, Rule.PART, 9);

    int largest = population.size(0);

    assertThat(IntStream.range(0, largest).map(bySite::home).distinct()).hasSize(1);
    assertThat(bySite.fullest()).isGreaterThanOrEqualTo(largest);
    assertThat(byPart.fullest()).isLessThan(largest);
  }

  @Test
  void an_entry_changes_only_with_its_first_and_last_subscriber() {
    Interest perClient = Interest.simulate(CLIENTS, CLIENTS, client -> client, 1000, random);
    Interest shared = Interest.simulate(CLIENTS, 20, client -> client % 10, 1000, random);

    assertThat(perClient.entries()).isEqualTo(CLIENTS);
    assertThat(perClient.changesPerSecond()).isCloseTo(2 * CLIENTS / 1000.0, withinPercentage(5));
    assertThat(shared).isEqualTo(new Interest(10, 0));
  }

  @Test
  void a_message_crosses_once_for_all_subscribers_of_a_cell_and_costs_both_cells() {
    CellTraffic local = CellTraffic.sample(3, 100, 4, traffic -> traffic.send(1, 1, 5));
    CellTraffic remote = CellTraffic.sample(3, 100, 4, traffic -> traffic.send(0, 1, 5));
    CellTraffic unwanted = CellTraffic.sample(3, 100, 4, traffic -> traffic.send(0, 1, 0));

    assertThat(local.crossingPerSecond()).isZero();
    assertThat(local.busiestCellPerSecond()).isEqualTo(500);
    assertThat(remote.crossingPerSecond()).isEqualTo(100);
    assertThat(remote.busiestCellPerSecond()).isEqualTo(500);
    assertThat(unwanted.busiestCellPerSecond()).isEqualTo(100);
  }

  @Test
  void a_storm_admits_each_client_once_and_never_faster_than_the_cell_can() {
    for (BackOff backOff : BackOff.values()) {
      Storm storm = Storm.simulate(new Failure(5000, 3, 10), 200, backOff, random);

      assertThat(storm.seconds().stream().mapToInt(Storm.Second::admitted).sum()).isEqualTo(5000);
      assertThat(storm.waitingAfter(10)).isEqualTo(5000);
      assertThat(storm.seconds())
          .allMatch(second -> second.admitted() <= Math.min(200, second.attempts()))
          .allMatch(second -> second.attempts() <= second.waiting() + second.admitted());
    }
  }

  @Test
  void clients_without_random_pauses_return_in_waves() {
    var failure = new Failure(1000, 1, 0);

    Storm fixed = Storm.simulate(failure, 100, BackOff.FIXED, random);
    Storm doubling = Storm.simulate(failure, 100, BackOff.DOUBLING, random);
    Storm jitter = Storm.simulate(failure, 100, BackOff.JITTER, random);

    assertThat(fixed.secondsUntil(1)).hasValue(10);
    assertThat(doubling.secondsUntil(1)).hasValue(1 + 1 + 2 + 4 + 8 + 16 + 32 + 64 + 120 + 120);
    assertThat(jitter.secondsUntil(1).orElseThrow()).isBetween(10, 100);
  }

  @Test
  void a_storm_that_outlasts_the_simulation_reports_no_completion_time() {
    Storm storm = Storm.simulate(new Failure(10_000, 1, 0), 1, BackOff.FIXED, random);

    assertThat(storm.secondsUntil(0.5)).hasValue(5000);
    assertThat(storm.secondsUntil(1)).isEmpty();
  }

  @Test
  void the_report_is_deterministic_for_a_seed() {
    String first = results("1");

    assertThat(results("1")).isEqualTo(first);
    assertThat(results("2")).isNotEqualTo(first);
  }

  @Test
  void the_error_names_the_invalid_option() {
    assertThatThrownBy(() -> CellOptions.parse(List.of("--cells", "1")))
        .isInstanceOf(UsageException.class)
        .hasMessageContaining("--cells must be between");
  }

  private static String results(String seed) {
    String report =
        Cells.report(
            CellOptions.parse(List.of("--clients", "20000", "--cells", "2", "--seed", seed)));
    return report.substring(report.indexOf("Simulated"));
  }

  private static int[] moved(Placement before, Placement after) {
    return IntStream.range(0, CLIENTS)
        .filter(client -> before.home(client) != after.home(client))
        .toArray();
  }
}
