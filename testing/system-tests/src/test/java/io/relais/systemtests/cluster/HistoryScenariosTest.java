package io.relais.systemtests.cluster;

import static io.relais.systemtests.cluster.HistoryScenario.NODES;

import java.io.IOException;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Generates sequences of writes, deletions, removed rules, absent nodes and restores. Afterwards,
/// every node must have exactly the points that were acknowledged and not deleted.
@Tag("release")
class HistoryScenariosTest {
  private static final int ROUNDS = 3;
  private static final int STEPS = 5;

  @RegisterExtension final ProcessCluster cluster = new ProcessCluster();
  private final HistoryScenario scenario = new HistoryScenario(cluster);
  private boolean hasRule;

  static LongStream seeds() {
    long first = Long.getLong("relais.seed", 1);
    return LongStream.range(first, first + Long.getLong("relais.seeds", 3));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void every_node_ends_with_the_same_points(long seed) throws IOException {
    var random = new SplittableRandom(seed);
    scenario.start(NODES);
    toggleRule();
    scenario.write("s0");
    for (int round = 0; round < ROUNDS; round++) {
      scenario.assertHistories();
      List<String> away = List.of(anyNode(random));
      System.out.printf("seed %d: %s is away%n", seed, away);
      scenario.stop(away);
      for (int step = 0; step < STEPS; step++) {
        change(random);
      }
      if (random.nextBoolean()) {
        scenario.stop(scenario.running);
        scenario.start(NODES);
      } else {
        scenario.start(away);
      }
      scenario.assertHistories();
      if (random.nextBoolean()) {
        change(random);
        scenario.restore(anyNode(random), anyNode(random));
      }
    }
    scenario.assertHistories();
  }

  private static String anyNode(SplittableRandom random) {
    return NODES.get(random.nextInt(NODES.size()));
  }

  private void change(SplittableRandom random) {
    String series = "s" + random.nextInt(3);
    int choice = random.nextInt(4);
    if (choice == 0) {
      System.out.println("deletes " + series);
      scenario.delete(series);
    } else if (choice == 1 || !hasRule) {
      System.out.println(hasRule ? "removes the rule" : "creates the rule");
      toggleRule();
    } else {
      System.out.println("writes " + series);
      scenario.write(series);
    }
  }

  private void toggleRule() {
    if (hasRule) {
      scenario.removeRule();
    } else {
      scenario.createRule();
    }
    hasRule = !hasRule;
  }
}
