package io.relais.systemtests.manager;

import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.relais.api.ApiClient;
import io.relais.api.Json;
import io.relais.formats.tls.ClientTls;
import io.relais.systemtests.WarmProgram;
import io.relais.testkit.Commands;
import io.relais.testkit.Link;
import io.relais.testkit.MqttSocket;
import io.relais.testkit.Packages;
import io.relais.testkit.RelaisProcess;
import io.relais.testkit.ServerProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Assumptions;

/// Runs `relais manager` non-interactively for a group of nodes named `lyon`.
final class Shell implements AutoCloseable {
  static final Duration TIMEOUT = Duration.ofMinutes(6);

  /// A line for the manager's YAML file that describes the nodes. It sets JVM options that suit
  /// short-lived nodes sharing this machine's processors.
  static final String QUICK = "jvm-options: " + Packages.QUICK_JVM_OPTIONS + "\n";

  final Path state;
  final Map<String, String> environment = new HashMap<>();
  private final Path home;
  private @Nullable WarmProgram program;

  Shell(Path home) {
    this.home = home;
    state = home.resolve("the manager's state");
    environment.putAll(
        Map.of(
            "RELAIS_MANAGER_HOME",
            state.toString(),
            "XDG_CACHE_HOME",
            home.resolve("cache").toString(),
            "BROWSER",
            "true",
            // Use a PATH with a faster gzip, because the manager decompresses a whole archive to
            // read its version.
            "PATH",
            Packages.fastPath()));
  }

  /// Starts the command in a separate process, which the test can watch and kill.
  ServerProcess begin(String command, Object... arguments) {
    String[] all = words(command, arguments).toArray(String[]::new);
    return ServerProcess.start(
        "manager", RelaisProcess.command(List.of(), all), home, environment, _ -> false);
  }

  private static List<String> words(String command, Object... arguments) {
    return Stream.concat(
            Stream.of("manager", command, "--group", "lyon"),
            Stream.of(arguments).map(Object::toString))
        .toList();
  }

  /// Runs the command and checks its exit code.
  ///
  /// @return the command's output
  String exitsWith(int code, String command, Object... arguments) {
    long startNanos = System.nanoTime();
    try {
      if (program == null || !program.has(environment)) {
        close();
        program = new WarmProgram(home, environment, null);
      }
      WarmProgram.Ended ended = program.run(words(command, arguments), TIMEOUT);
      System.out.printf(
          "%s took %d ms:%n%s%n",
          command, TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos), ended.output());
      assertThat(ended.code()).as("%s", ended.output()).isEqualTo(code);
      return ended.output();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  String works(String command, Object... arguments) {
    return exitsWith(0, command, arguments);
  }

  String fails(String command, Object... arguments) {
    return exitsWith(1, command, arguments);
  }

  static void awaitOutput(ServerProcess manager, String words) {
    await().atMost(TIMEOUT).until(() -> manager.output().contains(words) || !manager.isAlive());
    assertThat(manager.output()).contains(words);
  }

  /// Returns the value of one field of `relais manager list --json` for each managed node.
  List<String> column(String field) {
    return Json.MAPPER
        .readTree(works("list", "--json"))
        .at("/0/instances")
        .findValuesAsString(field);
  }

  void edit(UnaryOperator<String> change) throws IOException {
    Path file = state.resolve("lyon.yaml");
    Files.writeString(file, change.apply(Files.readString(file)));
  }

  /// Returns an API client. For HTTPS, the client trusts only the CA that issues the certificates
  /// which the managed nodes present to devices.
  ApiClient api(String url) throws IOException {
    var tls = new ClientTls(state.resolve("lyon.d/devices-authority.crt"), null, null);
    return new ApiClient(
        URI.create(url), url.startsWith("https") ? tls.context(tls.trust()) : null);
  }

  static String find(String pattern, String text) {
    return Pattern.compile(pattern)
        .matcher(text)
        .results()
        .findFirst()
        .orElseThrow(() -> new AssertionError(pattern + " is not in " + text))
        .group(1);
  }

  static MqttSocket open(String address) {
    int colon = address.lastIndexOf(':');
    try {
      return new MqttSocket(
              address,
              Link.tcp(
                  new InetSocketAddress(
                      address.substring(0, colon), Integer.parseInt(address.substring(colon + 1)))),
              MQTT_5)
          .timeout(Duration.ofSeconds(30));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Runs Terraform or OpenTofu in a folder. Skips the test if neither is installed.
  static String terraform(Path folder, String arguments) {
    String program =
        Commands.run("sh", "-c", "command -v terraform || command -v tofu || true").strip();
    Assumptions.assumeFalse(program.isEmpty(), "neither terraform nor tofu is on the PATH");
    return Commands.run(
        "sh",
        "-c",
        "cd \"$1\" && umask 077 && CHECKPOINT_DISABLE=1 \"$0\" " + arguments,
        program,
        folder.toString());
  }

  @Override
  public void close() {
    if (program != null) {
      program.close();
    }
  }
}
