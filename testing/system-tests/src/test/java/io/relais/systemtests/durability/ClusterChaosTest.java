package io.relais.systemtests.durability;

import static org.assertj.core.api.Assertions.assertThat;

import io.relais.systemtests.durability.ClusterChaos.Event;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests cluster nodes that are killed, partitioned and brought back under load. To run many more
/// rounds, use `./relais test --crashes --cluster --rounds 500`. A failure prints the seed and the
/// path of the round's history file.
@Tag("faults")
class ClusterChaosTest {
  private static final long SEED = Long.getLong("relais.seed", 1);

  /// The time limit in seconds, after which no new round is started.
  private static final long SECONDS = Long.getLong("relais.chaos.seconds", Integer.MAX_VALUE);

  /// The maximum number of rounds per cluster. After that many rounds, the test starts a new
  /// cluster with the next seed.
  private static final int ROUNDS_MAX = 40;

  @TempDir private Path home;

  interface Start {
    Nodes nodes(long seed) throws IOException;
  }

  @Test
  @Tag("release")
  void nodes_that_share_a_log_in_memory_lose_nothing() throws Exception {
    rounds(
        EmbeddedNodes::new,
        Duration.ofSeconds(20),
        List.of(
            Event.KILL_ONE,
            Event.CUT_OFF,
            Event.GIVE_UP,
            Event.KILL_LEADER,
            Event.KILL_TWO,
            Event.KILL_ALL,
            Event.CALM),
        List.of());
  }

  @Test
  void processes_lose_nothing_that_was_acknowledged() throws Exception {
    rounds(
        seed -> new ProcessNodes(Files.createDirectory(home.resolve("seed" + seed))),
        Duration.ofSeconds(60),
        List.of(Event.CUT_POWER_OF_ALL, Event.KILL_LEADER, Event.GIVE_UP, Event.CUT_POWER_OF_ONE),
        List.of(Event.CUT_OFF, Event.KILL_TWO, Event.KILL_ALL, Event.KILL_ONE));
  }

  /// Runs one test round for each failure in `usual`, unless `relais.chaos.rounds` sets another
  /// number of rounds.
  ///
  /// @param variants further failures, which are injected only if `relais.chaos.rounds` asks for
  ///   more rounds. They are skipped by default because `SimulationTest` covers them in every build
  static void rounds(Start start, Duration timeout, List<Event> usual, List<Event> variants)
      throws IOException {
    List<Event> events = Stream.concat(usual.stream(), variants.stream()).distinct().toList();
    int left = Integer.getInteger("relais.chaos.rounds", usual.size());
    long endNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(SECONDS);
    for (long seed = SEED; left > 0 && System.nanoTime() < endNanos; seed++) {
      Nodes nodes = start.nodes(seed);
      try (ClusterChaos chaos = new ClusterChaos(nodes, seed, timeout)) {
        System.out.println(events + ", seed " + seed);
        chaos.begin();
        assertNoViolations(chaos, nodes, seed);
        for (int i = 0; i < ROUNDS_MAX && left > 0 && System.nanoTime() < endNanos; i++, left--) {
          Event event = events.get(i % events.size());
          chaos.round(event);
          System.out.println(chaos + ", " + event);
          assertNoViolations(chaos, nodes, seed);
        }
        chaos.end();
        assertNoViolations(chaos, nodes, seed);
      }
    }
  }

  private static void assertNoViolations(ClusterChaos chaos, Nodes nodes, long seed) {
    if (!chaos.history().violations().isEmpty()) {
      Path file = chaos.history().write(Path.of("target", "cluster-chaos-" + seed + ".txt"));
      assertThat(chaos.history().violations())
          .as(
              "what must not happen, in %s%n(seed %d; the history of the round is in %s)%n%s",
              chaos, seed, file.toAbsolutePath(), nodes.output())
          .isEmpty();
    }
  }
}
