package io.relais.systemtests.releases;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;
import static java.util.Objects.requireNonNull;

import io.relais.testkit.Commands;
import io.relais.testkit.MqttSocket;
import io.relais.testkit.ServerProcess;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Runs `relais` commands in various situations, and lists their exit codes for the compatibility
/// check between releases ([Interfaces]). Each result is a line like `exit relais start, SIGTERM:
/// 0`.
final class ExitCodeFacts {
  /// The timeout for one command, long enough for a heavily loaded machine.
  private static final Duration RUN_MAX = Duration.ofMinutes(5);

  private static final String START = "start --set admin.bind=127.0.0.1:0 --listen 127.0.0.1:";

  private ExitCodeFacts() {}

  static String fact(String situation, @Nullable Integer code) {
    return "exit relais " + situation + ": " + code;
  }

  /// Returns the exit codes of the commands that can share a JVM, as text lines for the
  /// compatibility check ([Interfaces]). The result also includes the lines from [CommandFacts],
  /// which describe the commands' options.
  static List<String> ofCommands(Build build, ProbedNode node, int deadPort) throws IOException {
    Path home = node.directory.resolve("manager");
    Path group = Files.createDirectories(home.resolve("busy.d"));
    Files.writeString(
        home.resolve("busy.yaml"),
        """
        provider: local
        instances: [{name: never-installed, ports: {mqtt: 1, websocket: 2, dashboard: 3, cluster: 4}}]
        """);
    Files.writeString(
        Files.createDirectories(node.directory.resolve("site")).resolve("site.yaml"),
        "channels: {probe: {type: mqtt, to: unused}}");
    Files.writeString(node.directory.resolve("damaged.backup"), "not a backup");
    Map<String, String> environment =
        Map.of(
            "RELAIS_KEY", requireNonNull(node.api().token()),
            "RELAIS_MANAGER_HOME", home.toString());
    try (FileChannel lock = FileChannel.open(group.resolve("lock"), CREATE, WRITE)) {
      var _ = lock.lock();
      return InsideBuild.facts(build, environment, situations(node, deadPort));
    }
  }

  private static Map<String, String> situations(ProbedNode node, int deadPort) {
    Map<String, String> all = new LinkedHashMap<>();
    String at = " -h 127.0.0.1 -t probe -p ";
    all.put("pub, done", "pub -m x" + at + node.port);
    all.put("pub, no server", "pub -m x" + at + deadPort);
    all.put("pub, no message", "pub" + at + node.port);
    all.put("pub, not authorized in 3.1.1", "pub -m x -V 311" + at + node.guardedPort);
    all.put("sub, not authorized in 5.0", "sub -V 5" + at + node.guardedPort);
    all.put("sub, out of time", "sub -W 1" + at + node.port);
    all.put("rr, out of time", "rr -m x -e answer -W 1" + at + node.port);
    all.put("bench, no server", "bench p2p -h 127.0.0.1 -p " + deadPort);
    all.put("ctl, done", "ctl clients --url http://127.0.0.1:" + node.apiPort);
    all.put("ctl, no server", "ctl clients --url http://127.0.0.1:" + deadPort);
    all.put(
        "ctl apply --check, a difference",
        "ctl apply --check %s --url http://127.0.0.1:%d"
            .formatted(node.directory.resolve("site"), node.apiPort));
    all.put("config check, right configuration", "config check");
    all.put("config check, wrong configuration", "config check --set no-such-key=1");
    all.put("start, wrong configuration", START + "0 --set no-such-key=1");
    all.put("store check, no data", "store check no-such-directory");
    all.put(
        "store verify, damaged backup", "store verify " + node.directory.resolve("damaged.backup"));
    all.put("manager, no such group", "manager status --group missing");
    all.put("manager, another manager at work", "manager destroy --group busy --yes");
    return all;
  }

  /// Returns the exit codes of the commands that need their own process. Stops the node.
  static List<String> ofProcesses(Build build, ProbedNode node) throws IOException {
    List<String> facts = new ArrayList<>();
    facts.add(
        fact("start, port in use", run(build, node, START + node.port + " --set store=memory")));
    facts.add(fact("start, data directory in use", run(build, node, START + "0")));
    facts.add(fact("bench, SIGINT", interruptBench(build, node)));
    facts.add(fact("start, SIGTERM", node.terminate()));
    facts.add(fact("store check, sound data", run(build, node, "store check data")));
    return facts;
  }

  private static int run(Build build, ProbedNode node, String arguments) {
    try (ServerProcess process = build.start(node.directory, Map.of(), arguments)) {
      return process.awaitEnd(RUN_MAX);
    }
  }

  private static int interruptBench(Build build, ProbedNode node) throws IOException {
    MqttSocket watcher = node.connect("bench-watcher", options -> options).subscribe("bench/#", 0);
    String arguments = "bench p2p -t bench --clients 2 --rate 10 --duration 10m -h 127.0.0.1 -p ";
    try (ServerProcess bench = build.start(node.directory, Map.of(), arguments + node.port)) {
      watcher.receive();
      Commands.run("sh", "-c", "kill -INT " + bench.pid());
      return bench.awaitEnd(RUN_MAX);
    }
  }
}
