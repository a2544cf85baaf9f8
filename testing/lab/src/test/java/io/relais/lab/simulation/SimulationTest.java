package io.relais.lab.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.relais.lab.Weakening;
import io.relais.testkit.Commands;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Runs the deterministic cluster simulation with many seeds, and checks that it detects deliberate
/// bugs. See docs/internals/simulation.md.
@Tag("modules")
class SimulationTest {
  private static final int SEEDS = 500;
  private static final int QUICK_SEEDS = 100;
  private static final String CLASS_PATH = System.getProperty("java.class.path");

  @Test
  void the_cluster_keeps_its_promises() throws IOException {
    play(Long.getLong("relais.seed", 0), Long.getLong("relais.seeds", QUICK_SEEDS));
  }

  @Test
  @Tag("release")
  void the_cluster_keeps_its_promises_with_further_seeds() throws IOException {
    play(QUICK_SEEDS, SEEDS - QUICK_SEEDS);
  }

  private static void play(long first, long count) throws IOException {
    for (long seed = first; seed < first + count; seed++) {
      Recorder history = Simulation.play(seed);
      Path file = Path.of("target", "simulation-" + seed + ".txt").toAbsolutePath();
      if (count == 1 || !history.checker.violations().isEmpty()) {
        Files.write(file, history.lines());
      }
      assertThat(history.checker.violations())
          .as("--seed %d -Drelais.seeds=1 plays it again; its history is in %s", seed, file)
          .isEmpty();
    }
  }

  /// The result must not depend on identity hash codes or on the iteration order of `Set.of`, both
  /// of which differ between JVMs.
  @Test
  @Tag("release")
  void a_seed_gives_the_same_history_in_another_jvm() {
    List<String> here =
        LongStream.range(0, 20)
            .mapToObj(seed -> SeedSearch.summary(seed, Simulation.play(seed)))
            .toList();

    assertThat(search(CLASS_PATH, "0", "20")).isEqualTo(here);
  }

  /// Checks that the simulation detects each deliberate bug. The bug that skips disk syncs
  /// (`NO_SYNC`) is excluded, because syncing happens inside the real Raft log, which the
  /// simulation replaces. `FaultLabTest` covers that bug.
  @Tag("release")
  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NO_SYNC")
  void a_planted_bug_is_noticed_and_its_seed_fails_again(Weakening bug, @TempDir Path home)
      throws IOException {
    Path classes = home.resolve("classes");
    bug.compile(CLASS_PATH, Commands.inRepository("."), classes);
    String weakened = classes + File.pathSeparator + CLASS_PATH;

    String failure = search(weakened, "0", String.valueOf(SEEDS), bug.breaks.name()).getLast();

    assertThat(failure).contains("rule=" + bug.breaks + ",");
    assertThat(search(weakened, failure.split(" ", 2)[0], "1")).containsExactly(failure);
  }

  private static List<String> search(String classPath, String... arguments) {
    Stream<String> java =
        Stream.of(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "@" + Commands.inRepository("testing/jvm.options"),
            "-cp",
            classPath,
            SeedSearch.class.getName());
    return Commands.run(Stream.concat(java, Stream.of(arguments)).toArray(String[]::new))
        .lines()
        .filter(line -> line.matches("\\d+ .*"))
        .toList();
  }
}
