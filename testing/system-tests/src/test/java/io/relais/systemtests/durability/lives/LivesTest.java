package io.relais.systemtests.durability.lives;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Checks that the guarantees given to clients apply across many short runs (lives) of a broker.
/// `./relais test --crashes --rounds 500` runs that many lives. A failure prints the seed and the
/// last steps.
@Tag("faults")
class LivesTest {
  private static final long SECONDS = Long.getLong("relais.chaos.seconds", Long.MAX_VALUE);
  private static final int ROUNDS =
      Integer.getInteger(
          "relais.chaos.rounds",
          SECONDS == Long.MAX_VALUE ? Node.Death.values().length : Integer.MAX_VALUE);
  private static final long SEED = Long.getLong("relais.seed", 1);

  /// The maximum number of broker runs (lives) per [Lives] instance. After that many, the test
  /// starts a new instance with the next seed.
  private static final int LIVES_MAX = 40;

  private static final int LINES_REPORTED = 60;

  @TempDir private Path home;

  @Test
  @Tag("release")
  void guarantees_to_clients_are_kept_however_often_the_broker_dies() throws Exception {
    long begin = System.nanoTime();
    int left = ROUNDS;
    for (long seed = SEED; left > 0 && hasTimeLeft(begin); seed++) {
      Path directory = Files.createDirectory(home.resolve("seed" + seed));
      try (var lives = new Lives(directory, seed)) {
        System.out.println("short lives, seed " + seed);
        for (int i = 0; i < LIVES_MAX && left > 0 && hasTimeLeft(begin); i++, left--) {
          lives.live();
          assertNoViolations(lives, seed);
          if (i % 10 == 9) {
            System.out.println(lives);
          }
        }
        lives.end();
        assertNoViolations(lives, seed);
        System.out.println(lives);
      }
    }
  }

  private static boolean hasTimeLeft(long begin) {
    return TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - begin) < SECONDS;
  }

  private static void assertNoViolations(Lives lives, long seed) {
    List<String> violations = lives.history().violations();
    if (!violations.isEmpty()) {
      Path file = lives.history().write(Path.of("target", "lives-" + seed + ".txt"));
      assertThat(violations)
          .as(
              "what must not happen, in %s%n(-Drelais.seed=%d; all steps are in %s)%n%s%n%s",
              lives,
              seed,
              file.toAbsolutePath(),
              String.join("\n", lives.history().last(LINES_REPORTED)),
              lives.node().output())
          .isEmpty();
    }
  }
}
