package io.relais.systemtests.telemetry;

import static io.relais.systemtests.telemetry.Asking.soon;
import static io.relais.systemtests.telemetry.Asking.sql;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.systemtests.api.Api;
import io.relais.systemtests.cluster.ProcessCluster;
import io.relais.testkit.RelaisProcess;
import io.relais.testkit.ServerProcess;
import java.nio.file.Path;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import tools.jackson.databind.JsonNode;

/// Tests a node whose operating system reports its errors in French.
@Tag("faults")
class TranslatedErrorsTest {
  private static final int FIRST_SECOND = 1_700_000_000;
  private static final Map<String, String> FRENCH = Map.of("LC_ALL", "C.UTF-8", "LANGUAGE", "fr");

  @RegisterExtension private final ProcessCluster nodes = new ProcessCluster();
  private final SplittableRandom random = new SplittableRandom(1);
  private int acknowledged;

  @Test
  void a_file_size_limit_pauses_the_history_and_costs_no_point() throws Exception {
    Path data = nodes.home().resolve("data");
    nodes.startAlone("n", FRENCH, "data=" + data);
    nodes.api("n").post("/query?q=CREATE+DATABASE+home", "").is(200);
    soon(
        () -> {
          assertThat(write(nodes.api("n"), 100)).isIn(204, 503);
          assertThat(acknowledged).isEqualTo(3_000);
        });
    // After a restart, the store's log is empty, so the history reaches the limit first.
    assertThat(nodes.node("n").process().terminate()).isZero();
    nodes.startAlone("n", FRENCH, "data=" + data);
    Api api = nodes.api("n");
    assertAllPointsStored(api);

    limitFileSize("" + (28 << 20));
    Set<String> failures = new HashSet<>();
    soon(
        () -> {
          assertThat(write(api, failures.isEmpty() ? 100 : 1)).isIn(204, 503);
          JsonNode sinks = api.get("/api/v1/sinks").get("items");
          if (sinks.toString().contains("Fichier trop gros")) {
            failures.add(sinks.findPath("lastErrorAt").toString());
          }
          assertThat(failures).hasSizeGreaterThan(2);
        });
    limitFileSize("unlimited");

    assertThat(data.resolve("history")).isDirectoryNotContaining("glob:**/damaged-*");
    assertAllPointsStored(api);
  }

  /// A write that has failed may be stored in part, so this counts only the acknowledged times.
  private void assertAllPointsStored(Api api) {
    String count = "SELECT count(*) FROM home WHERE epoch(time) < " + (FIRST_SECOND + acknowledged);
    soon(() -> assertThat(sql(api, count)).isEqualTo("[[%d]]".formatted(acknowledged)));
  }

  @Test
  void the_command_line_explains_a_translated_error() throws Exception {
    var pub =
        new ProcessBuilder(
            RelaisProcess.command(
                List.of(),
                "pub",
                "-h",
                "127.0.0.1",
                "-p",
                "" + ServerProcess.freePort(),
                "-t",
                "a",
                "-m",
                "1"));
    pub.environment().putAll(FRENCH);

    byte[] output = pub.redirectErrorStream(true).start().getInputStream().readAllBytes();

    assertThat(output).asString(UTF_8).contains("nothing is listening on");
  }

  /// Writes points of 8 KB that do not compress, and returns the status of the response.
  private int write(Api api, int points) {
    var lines = new StringBuilder();
    for (int i = 0; i < points; i++) {
      byte[] text = new byte[6_000];
      random.nextBytes(text);
      lines.append(
          "m text=\"%s\" %d\n"
              .formatted(
                  Base64.getEncoder().encodeToString(text), FIRST_SECOND + acknowledged + i));
    }
    int status = api.post("/write?db=home&precision=s", lines.toString()).status();
    acknowledged += status == 204 ? points : 0;
    return status;
  }

  private void limitFileSize(String bytes) throws Exception {
    var prlimit =
        new ProcessBuilder("prlimit", "--pid=" + nodes.node("n").pid(), "--fsize=" + bytes + ":");
    assertThat(prlimit.start().waitFor()).isZero();
  }
}
