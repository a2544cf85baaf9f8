package io.relais.systemtests.packages;

import static org.assertj.core.api.Assertions.assertThat;

import io.relais.testkit.Commands;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests `dist/packaging/clustered`, which detects whether a node is configured as a cluster
/// member. The launchers use this script to choose between the JVM startup caches for single nodes
/// and for clusters.
class ClusteredTest {
  @TempDir Path folder;

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          -c FILE | data: d;cluster:;  bind: x | true
          -c=FILE | data: d;cluster: {} | true
          --config=FILE | \uFEFFcluster:; | true
          -c FILE | {"cluster": {}} | true
          --set cluster.members=a | data: d | true
          -c FILE | data: d;# cluster:;bridges:;  cluster: | false
          """)
  void it_recognizes_a_member_of_a_cluster(String arguments, String lines, boolean expected)
      throws IOException {
    Files.writeString(folder.resolve("FILE"), lines.replace(";", "\r\n"));

    String output =
        Commands.run(
            "sh",
            "-c",
            "cd \"$1\" && \"$0\" start $2 && echo true || echo false",
            Commands.inRepository("dist/packaging/clustered").toString(),
            folder.toString(),
            arguments);

    assertThat(output.strip()).isEqualTo(String.valueOf(expected));
  }
}
