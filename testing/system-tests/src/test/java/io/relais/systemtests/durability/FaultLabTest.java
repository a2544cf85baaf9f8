package io.relais.systemtests.durability;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.relais.lab.Weakening;
import io.relais.testkit.RelaisProcess;
import io.relais.testkit.ServerProcess;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/// Runs the fault lab briefly. The lab injects faults into real nodes and checks their guarantees,
/// see docs/internals/fault-lab.md.
@Tag("faults")
class FaultLabTest {
  private static final int PASSED = 0;
  private static final int FAILED = 1;
  private static final int NO_NAMESPACES = 3;

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path home;

  @Test
  void the_cluster_survives_the_recorded_rounds() {
    replay("seeds.txt");
  }

  @Test
  @Tag("release")
  void the_cluster_survives_a_round_of_the_other_faults() {
    replay("release-seeds.txt");
  }

  private void replay(String seeds) {
    Path run = home.resolve("run");

    String live =
        lab(PASSED, "--output=" + run, "--replay=../../testing/lab/" + seeds, "--patience=120");
    String recorded = lab(PASSED, "--check=" + run.resolve("history.txt"));

    assertThat(live).contains(recorded);
  }

  /// Injects a deliberate bug, a missing sync, to prove that the lab detects it. The other bugs
  /// that can be injected are in layers above the log, and `SimulationTest` covers them.
  @Test
  @Tag("release")
  void the_lab_notices_a_missing_sync() {
    Weakening bug = Weakening.NO_SYNC;
    String output =
        lab(
            FAILED,
            "--output=" + home.resolve("run"),
            "--weaken=" + bug,
            "--rounds=1",
            "--seed=0",
            "--patience=20");

    assertThat(output).contains("- " + bug.symptom() + ", at ");
  }

  private static String lab(int expectedCode, String... options) {
    List<String> program = RelaisProcess.command(List.of());
    List<String> command =
        new ArrayList<>(
            List.of(
                "../../testing/lab/run",
                program.getFirst(),
                System.getProperty("java.class.path")));
    command.addAll(List.of(options));
    command.add("--");
    command.addAll(program);
    ServerProcess lab = ServerProcess.start("lab", command, Path.of("."), _ -> false);
    try (lab) {
      int code = lab.awaitEnd(Duration.ofMinutes(15));
      assumeFalse(code == NO_NAMESPACES, lab.output());
      assertThat(code).as(lab.output()).isEqualTo(expectedCode);
      return lab.output();
    }
  }
}
