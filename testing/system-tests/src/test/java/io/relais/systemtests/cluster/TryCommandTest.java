package io.relais.systemtests.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.relais.testkit.RelaisProcess;
import io.relais.testkit.UsualPorts;
import java.io.BufferedReader;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/// Checks that `relais cluster try` starts a cluster, and that the commands that it prints work.
@Timeout(value = 5, unit = TimeUnit.MINUTES)
@ExtendWith(UsualPorts.class)
@Tag("cluster")
class TryCommandTest {
  @TempDir private Path folder;

  @Test
  void three_nodes_start_and_the_printed_commands_work() throws Exception {
    Process cluster = relais("cluster", "try", "-p", "" + port(), "--dir", folder.toString());
    try (BufferedReader out = cluster.inputReader()) {
      List<String> lines = new ArrayList<>();
      for (String line; (line = out.readLine()) != null; ) {
        lines.add(line);
        if (line.contains("kill -9")) {
          break;
        }
      }
      assertThat(lines).as("what it prints").anyMatch(line -> line.contains("kill -9"));
      Process subscriber = relais(command(lines, "sub", "-C", "1"));
      try (BufferedReader subscriberOutput = subscriber.inputReader()) {
        // Keep publishing until the subscriber has received a message and exited.
        while (subscriber.isAlive()) {
          assertThat(relais(command(lines, "pub")).waitFor()).isZero();
          subscriber.waitFor(100, TimeUnit.MILLISECONDS);
        }
        assertThat(subscriberOutput.readLine()).isEqualTo("plant/lyon hello");
      }

      // Kill all nodes. A single node cannot become ready without a majority, so `relais cluster
      // try` must restart them all together.
      nodes().forEach(ProcessHandle::destroyForcibly);
      assertThat(out.lines().filter(line -> line.contains(" is back")).limit(3)).hasSize(3);
    } finally {
      List<ProcessHandle> nodes = nodes();
      cluster.destroy();
      assertThat(cluster.waitFor(30, TimeUnit.SECONDS)).as("it ends").isTrue();
      assertThat(nodes).hasSize(3);
      assertThat(nodes()).isEmpty();
    }
    assertThat(Files.exists(folder.resolve("try.d/instances/n1/data"))).isTrue();
  }

  private List<ProcessHandle> nodes() {
    return ProcessHandle.allProcesses()
        .filter(
            process -> {
              try {
                return Files.readSymbolicLink(Path.of("/proc/" + process.pid() + "/cwd"))
                        .startsWith(folder)
                    && process.info().command().orElse("").endsWith("/java");
              } catch (IOException ended) {
                return false;
              }
            })
        .toList();
  }

  /// Extracts a printed command, and returns the arguments that the user would type after
  /// `./relais`.
  private static String[] command(List<String> lines, String name, String... more) {
    Matcher line = Pattern.compile("relais (" + name + " .*)").matcher(String.join("\n", lines));
    assertThat(line.find()).as("%s in %s", name, lines).isTrue();
    List<String> words = new ArrayList<>(List.of(line.group(1).replace("'", "").split(" ", -1)));
    words.addAll(List.of(more));
    return words.toArray(String[]::new);
  }

  private static Process relais(String... arguments) throws IOException {
    return new ProcessBuilder(RelaisProcess.command(List.of(), arguments))
        .redirectError(ProcessBuilder.Redirect.INHERIT)
        .start();
  }

  /// Returns a base port for which all ports that `relais cluster try` derives from it are free.
  /// These ports stay below 32768, where the system's ephemeral ports begin.
  private static int port() {
    var random = new Random();
    while (true) {
      int port = 10_000 + random.nextInt(6_000);
      if (IntStream.of(0, 6_000, 6_100, 6_200, 16_200).allMatch(from -> areFree(port + from))) {
        return port;
      }
    }
  }

  private static boolean areFree(int first) {
    for (int port = first; port < first + 3; port++) {
      try (var socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
        assertThat(socket.isBound()).isTrue();
      } catch (IOException e) {
        return false;
      }
    }
    return true;
  }
}
