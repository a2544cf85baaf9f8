package io.relais.systemtests.durability;

import static org.assertj.core.api.Assertions.assertThat;

import io.relais.systemtests.durability.Chaos.Crash;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests kills and power cuts under load. To run many more rounds, use `./relais test --crashes
/// --rounds 500`. A failure prints the seed and the path of the round's history file.
@Tag("faults")
class ChaosTest {
  private static final int ROUNDS = Integer.getInteger("relais.chaos.rounds", 8);
  private static final long SEED = Long.getLong("relais.seed", 1);

  /// Matches violations that indicate data loss: acknowledged data is missing, or the node cannot
  /// start from what is left of the store.
  private static final Pattern LOSS =
      Pattern.compile(
          "acknowledged before the crash|acknowledged last|the session .* is gone|SUBACK was seen"
              + "|the broker does not start");

  @TempDir private Path home;

  @Test
  @Tag("release")
  void connections_that_break_lose_nothing() {
    rounds(Math.max(2, ROUNDS / 4), Crash.NETWORK);
  }

  @Test
  void a_kill_loses_nothing_that_was_acknowledged() {
    rounds(
        Integer.getInteger("relais.chaos.rounds", 4),
        Crash.KILL,
        Crash.KILL,
        Crash.KILL,
        Crash.KILL_AT_START);
  }

  @Test
  void a_power_cut_loses_nothing_that_was_acknowledged() {
    rounds(ROUNDS, Crash.POWER_CUT);
  }

  private void rounds(int rounds, Crash... crashes) {
    try (Chaos chaos = new Chaos(home, SEED, Chaos.TIMEOUT)) {
      System.out.println(List.of(crashes) + ", seed " + SEED);
      chaos.begin();
      assertNoViolations(chaos);
      for (int i = 0; i < rounds; i++) {
        chaos.round(crashes[i % crashes.length]);
        System.out.println(chaos);
        assertNoViolations(chaos);
      }
      chaos.end();
      assertNoViolations(chaos);
    }
  }

  private static void assertNoViolations(Chaos chaos) {
    if (!chaos.history().violations().isEmpty()) {
      Path file = chaos.history().write(Path.of("target", "chaos-" + SEED + ".txt"));
      assertThat(chaos.history().violations())
          .as(
              "what must not happen, in %s%n(seed %d; the history of the round is in %s)%n%s",
              chaos, SEED, file.toAbsolutePath(), chaos.output())
          .isEmpty();
    }
  }

  /// Proves that the tests above would detect data loss.
  @Test
  @Tag("release")
  void data_loss_from_a_disk_that_ignores_fsync_is_detected() {
    try (Chaos chaos = new Chaos(home, SEED, Duration.ofSeconds(3))) {
      chaos.begin();
      assertNoViolations(chaos);

      // Try several rounds. On a slow machine, a round can write so little that the power cut
      // happens to lose nothing.
      for (int round = 0; round < 5 && chaos.history().violations().isEmpty(); round++) {
        chaos.disk().lie();
        chaos.round(Crash.POWER_CUT);
      }

      assertThat(chaos.history().violations())
          .as("what is lost with the seed %d, in %s", SEED, chaos)
          .anyMatch(violation -> LOSS.matcher(violation).find());
    }
  }
}
