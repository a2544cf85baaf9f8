package io.relais.systemtests.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.relais.testkit.Commands;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Runs real client libraries through the same scenarios against Relais and mosquitto.
///
/// To run only some scenarios, select the first test method and add
/// `-Drelais.scenarios=BURST,DRAIN`.
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("clients")
class CompatibilityTest {
  private static final Path PAGE = Commands.inRepository("docs/clients.md");

  private static ScenarioRunner runner;

  @BeforeAll
  static void createRunner(@TempDir Path directory) {
    runner = new ScenarioRunner(directory);
  }

  @AfterAll
  static void stopBrokers() throws Exception {
    runner.stop();
  }

  @Order(1)
  @ParameterizedTest(name = "{0}")
  @MethodSource("scenarios")
  void every_library_works_as_it_does_with_mosquitto(Scenario scenario) {
    List<Result> results = runner.results(scenario);

    List<String> failures =
        results.stream().filter(result -> !result.passes()).map(Result::toString).toList();

    assertThat(results).isNotEmpty();
    assertThat(failures)
        .withFailMessage(
            "%d of %d clients failed:%n%s",
            failures.size(), results.size(), String.join("\n", failures))
        .isEmpty();
  }

  static Stream<Scenario> scenarios() {
    String selected = System.getProperty("relais.scenarios");
    return selected == null
        ? Stream.of(Scenario.values())
        : Stream.of(selected.split(",", -1)).map(Scenario::valueOf);
  }

  @Order(2)
  @Test
  void the_manual_shows_the_results() throws IOException {
    List<Result> results =
        Stream.of(Scenario.values()).map(runner::results).flatMap(List::stream).toList();
    String page = Files.readString(PAGE);

    String generated =
        page.substring(0, page.indexOf(CompatibilityTables.HEADING))
            + CompatibilityTables.of(results);
    if (Boolean.getBoolean("relais.write")) {
      Files.writeString(PAGE, generated);
    }

    assertThat(CompatibilityTables.withoutDebianVersions(Files.readString(PAGE)))
        .as("If all scenarios pass, run: ./relais test CompatibilityTest -Drelais.write=true")
        .isEqualTo(CompatibilityTables.withoutDebianVersions(generated));
  }
}
