package io.relais.systemtests.mosquitto;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.cli.mosquitto.Imported;
import io.relais.cli.mosquitto.MosquittoImport;
import io.relais.node.FileCheck;
import io.relais.node.loader.ConfigurationLoader;
import io.relais.node.loader.ConfigurationLoader.Sources;
import io.relais.node.loader.Loaded;
import io.relais.server.ServerNode;
import io.relais.systemtests.packages.CondaTool;
import io.relais.testkit.Commands;
import io.relais.testkit.MosquittoProcess;
import io.relais.testkit.ServerProcess;
import io.relais.testkit.UsualPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Makes the same connect, publish and subscribe attempts ([Probes]) against a real mosquitto and
/// against Relais, which imports the same configuration files with `config import`. The header of
/// `configurations.txt` explains the test cases.
@Tag("servers")
@ExtendWith(UsualPorts.class)
class DifferentialTest {
  @TempDir static Path shared;
  private static OpenSslFiles certificates;

  @TempDir Path folder;
  private final Map<String, Integer> ports =
      Map.of("A", ServerProcess.freePort(), "B", ServerProcess.freePort(), "USUAL", 1883);

  record Case(String name, Map<String, String> parts) {
    static Case of(String text) {
      String[] pieces = text.split("(?m)^--- ", -1);
      Map<String, String> parts = new LinkedHashMap<>();
      for (int i = 1; i < pieces.length; i++) {
        String[] titled = pieces[i].split("\n", 2);
        parts.put(titled[0], titled[1]);
      }
      String[] head = pieces[0].split("\n", 2);
      parts.put("mosquitto.conf", head[1]);
      return new Case(head[0], parts);
    }

    List<String> lines(String part) {
      return parts.getOrDefault(part, "").lines().filter(line -> !line.isBlank()).toList();
    }

    /// Returns the listeners named in the case's first line, which has the form `name | A tcp, B
    /// tls`.
    List<String> listeners() {
      return List.of(name.substring(name.indexOf("| ") + 2).split(", "));
    }

    @Override
    public String toString() {
      return name;
    }
  }

  static Stream<Case> cases() throws IOException {
    String all =
        Files.readString(
            Commands.inRepository(
                "testing/system-tests/src/test/resources/mosquitto/configurations.txt"));
    return Stream.of(all.split("(?m)^=== ")).skip(1).map(Case::of);
  }

  @BeforeAll
  static void makeFiles() {
    certificates = OpenSslFiles.in(shared);
    certificates.run(
        """
        touch users others
        for name in ann bob; do mosquitto_passwd -b users $name "of $name"; done
        mosquitto_passwd -H sha512 -b others carol 'of carol'
        mosquitto_passwd -b others ann 'another password'
        { cat users; printf '# Gr\\374\\337e\\ndave:plain\\nno colon\\n\\n'; } | sed 's/^bob:/ bob :/; s/$/\\r/' >untidy
        cat middle.crt root.crt >chain.crt
        cat server.crt root.crt other.crt middle.crt >unordered.crt
        echo device:deadbeef >psk
        """);
  }

  @ParameterizedTest
  @MethodSource("cases")
  void relais_allows_no_more_than_mosquitto_and_reports_any_access_lost_in_the_import(Case given)
      throws IOException {
    write(given);
    Set<String> before = byMosquitto(given);

    Path yaml = folder.resolve("relais.yaml");
    Imported imported = MosquittoImport.of(folder.resolve("mosquitto.conf"), yaml);
    imported.write(yaml);
    Set<String> after =
        imported.yaml().contains("listeners: []") ? Set.of() : byRelais(given, yaml);

    assertThat(without(after, before)).as("what only Relais allows").isEmpty();
    Set<String> lost = without(before, after);
    for (String pattern : given.lines("loses")) {
      assertThat(lost.removeIf(Pattern.compile(pattern).asPredicate()))
          .as("loses " + pattern)
          .isTrue();
    }
    assertThat(lost).as("what only mosquitto allows").isEmpty();
    given.lines("says").forEach(text -> assertThat(imported.yaml()).contains(text));
    assertThat(imported.leftOut().isEmpty()).isEqualTo(!given.lines("says").contains("LEFT OUT"));
    assertThat(given.lines("loses").isEmpty() || !given.lines("says").isEmpty()).isTrue();
    assertThat(before).as("what mosquitto allows").containsAll(given.lines("allows"));
    assertThat(before.isEmpty()).isEqualTo(given.parts.containsKey("nobody"));
  }

  private static Set<String> without(Set<String> all, Set<String> others) {
    Set<String> rest = new TreeSet<>(all);
    rest.removeAll(others);
    return rest;
  }

  private void write(Case given) throws IOException {
    Map<String, String> values = new LinkedHashMap<>();
    ports.forEach((listener, port) -> values.put("{" + listener + "}", port.toString()));
    values.put("{here}", folder.toString());
    values.put("{shared}", shared.toString());
    values.put("{CR}", "\r");
    values.put(
        "{dynsec}",
        Commands.run(
                "sh",
                "-c",
                "ls /usr/lib*/mosquitto_dyn*.so /usr/lib/*/mosquitto_dyn*.so 2>/dev/null | head -n 1")
            .strip());
    for (String line : Files.readAllLines(shared.resolve("users"))) {
      String[] fields = line.split(":?\\$", -1);
      values.put(
          "{" + fields[0] + "}",
          "\"username\": \"%s\", \"iterations\": %s, \"salt\": \"%s\", \"password\": \"%s\""
              .formatted(fields[0], fields[2], fields[3], fields[4]));
    }
    for (Map.Entry<String, String> part : given.parts.entrySet()) {
      String text = part.getValue();
      for (Map.Entry<String, String> value : values.entrySet()) {
        text = text.replace(value.getKey(), value.getValue());
      }
      Path file = folder.resolve(part.getKey());
      Files.createDirectories(file.getParent());
      boolean isMain = part.getKey().equals("mosquitto.conf");
      Files.writeString(
          file, isMain ? "user root\nset_tcp_nodelay true\n" + text : text, ISO_8859_1);
    }
  }

  private Set<String> byMosquitto(Case given) {
    List<String> command =
        List.of(
            given.parts.containsKey("newer")
                ? CondaTool.require("mosquitto-2.0.20").toString()
                : "mosquitto",
            "-c",
            folder.resolve("mosquitto.conf").toString());
    try (var process =
        ServerProcess.start("mosquitto", command, folder, MosquittoProcess::isReadyLine)) {
      process.awaitReady();
      return probed(given);
    }
  }

  private Set<String> byRelais(Case given, Path yaml) throws IOException {
    List<String> set =
        List.of("admin.bind=127.0.0.1:0", "threads.loops=1", "data=" + folder.resolve("data"));
    Loaded loaded = ConfigurationLoader.load(new Sources(yaml, Map.of(), List.of(), set));
    var _ = FileCheck.of(loaded);
    try (var _ =
        ServerNode.start(
            loaded,
            ServerNode.Extensions.NONE,
            "test",
            cause -> {
              throw new AssertionError(cause);
            })) {
      return probed(given);
    }
  }

  private Set<String> probed(Case given) {
    try (var probes = new Probes(certificates)) {
      for (String listener : given.listeners()) {
        String[] words = listener.split(" ", 2);
        probes.probeListener(
            words[0],
            words[1],
            Objects.requireNonNull(ports.get(words[0])),
            folder.resolve("socket"));
      }
      return probes.allowed();
    }
  }
}
