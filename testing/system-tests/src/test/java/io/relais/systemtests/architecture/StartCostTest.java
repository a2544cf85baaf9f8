package io.relais.systemtests.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import io.relais.testkit.RelaisProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Counts the classes that a node loads before it is ready, because its startup time grows with
/// that number.
class StartCostTest {
  /// The limit excludes JDK classes and lambdas, whose number differs between Java versions.
  private static final int CLASSES_MAX = 2_100;

  /// The class that is loaded right after the node prints that it is ready.
  private static final String FIRST_WHEN_READY = "io.relais.cli.Systemd";

  @Test
  void a_single_node_loads_few_classes_and_no_library_that_it_does_not_use(@TempDir Path folder)
      throws IOException {
    Path log = folder.resolve("classes");
    String options = "-XX:AOTMode=off -Xlog:class+load:file=" + log + ":none";
    try (var node =
        RelaisProcess.start(
            Map.of("_JAVA_OPTIONS", options), "store=disk", "data=" + folder.resolve("data"))) {
      node.process().kill(); // a graceful shutdown would load more classes
    }

    List<String> classes =
        Files.readAllLines(log).stream()
            .filter(line -> line.contains(" source: file:"))
            .map(line -> line.substring(0, line.indexOf(' ')))
            .takeWhile(name -> !name.equals(FIRST_WHEN_READY))
            .toList();

    assertThat(classes).contains("org.rocksdb.RocksDB");
    assertThat(classes.size()).as("loaded classes").isLessThanOrEqualTo(CLASSES_MAX);
    assertThat(classes)
        .filteredOn(name -> name.matches("picocli.CommandLine|org.(duckdb|apache.(ratis|kafka)).*"))
        .isEmpty();
  }
}
