package io.relais.cli.manager;

import io.relais.manager.ManagedGroup;
import io.relais.manager.group.Group;
import io.relais.manager.group.GroupFiles;
import io.relais.manager.group.Home;
import io.relais.manager.group.Instance;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/// `relais cluster try`: runs a three-node cluster on this machine for as long as the command runs,
/// and suggests things to try with it. A node that is killed is restarted.
///
/// Owner: the main thread. On exit, the JVM's shutdown thread interrupts the main thread and waits
/// for it.
@Command(
    name = "try",
    mixinStandardHelpOptions = true,
    description =
        "Starts three nodes on this machine and shows what they can do. Stop them with Ctrl-C.")
public final class TryCommand implements Callable<Integer> {
  private static final int NODES = 3;
  private static final int DOWNTIME_SECONDS = 10;
  private static final int UNPRIVILEGED_PORT_MIN = 1024;

  /// The highest `--port` to suggest when a port is in use. Each node's dashboard port is its MQTT
  /// port plus 16,200, and must still be a valid port number.
  private static final int FIRST_PORT_MAX = 49_000;

  @Spec CommandSpec spec = CommandSpec.create();

  @Option(
      names = {"-p", "--port"},
      paramLabel = "PORT",
      description =
          "MQTT port of the first node (default: ${DEFAULT-VALUE}). The others use the next two."
              + " For WebSocket, add 6200 to the port. For the dashboard, add 16200.")
  int port = 1891;

  @Option(
      names = "--dir",
      paramLabel = "DIR",
      description = "Keep the data in this directory. By default, it is deleted at the end.")
  @Nullable Path dir;

  private final String version;
  private final Map<String, Long> processes = new TreeMap<>();

  public TryCommand(String version) {
    this.version = version;
  }

  @Override
  public Integer call() throws IOException {
    Group newGroup = Group.local(instances(port));
    if (dir == null || !files(dir).exists()) {
      // Check the ports before the cluster's definition is saved, because later runs in the same
      // directory reuse the saved ports.
      requireFreePorts(newGroup.instances(), false);
    }
    Path folder = dir == null ? Files.createTempDirectory("relais-cluster-") : dir;
    GroupFiles files = files(folder);
    var ended = new Semaphore(0);
    var ending = new AtomicBoolean();
    Thread main = Thread.currentThread();
    Runtime.getRuntime()
        .addShutdownHook(
            new Thread(
                () -> {
                  if (!ending.getAndSet(true)) {
                    main.interrupt();
                  }
                  ended.acquireUninterruptibly();
                },
                "relais-end"));
    try (var group =
        new ManagedGroup(
            files,
            new Terminal(spec.commandLine().getOut(), Terminal.Shows.NOTHING, false),
            new ManagedGroup.Options(
                version, Duration.ofSeconds(ChangeOptions.TIMEOUT_SECONDS), false))) {
      if (!files.exists()) {
        group.create(newGroup, 0, List.of());
      } else {
        List<String> stopped = findProcesses(group);
        requireFreePorts(
            group.group().instances().stream()
                .filter(node -> stopped.contains(node.name()))
                .toList(),
            true);
      }
      try {
        run(group);
      } catch (IOException | InterruptedException e) {
        if (!ending.getAndSet(true)) {
          throw new IOException(e.getMessage(), e);
        }
      } finally {
        var _ = Thread.interrupted();
        group.stop(List.of());
        if (dir == null) {
          Home.delete(folder);
        }
      }
      return 0;
    } finally {
      ended.release();
    }
  }

  private static GroupFiles files(Path folder) {
    return new GroupFiles(new Home(folder, folder.resolve("cache")), "try");
  }

  private static List<Instance> instances(int firstPort) {
    return IntStream.range(0, NODES).mapToObj(index -> instance(index, firstPort + index)).toList();
  }

  private static Instance instance(int index, int mqtt) {
    return new Instance(
        "n" + (index + 1),
        null,
        "127.0.0.1",
        null,
        new Instance.Ports(mqtt, mqtt + 6_200, mqtt + 16_200, mqtt + 6_000),
        null);
  }

  /// @param isSaved whether the nodes come from an earlier run, in which case `--port` is ignored
  private void requireFreePorts(List<Instance> nodes, boolean isSaved) throws IOException {
    OptionalInt busy = firstBusyPort(nodes);
    if (busy.isEmpty()) {
      return;
    }
    String problem =
        "Port %d is in use, probably by another Relais or a running mosquitto. Stop that program"
            .formatted(busy.getAsInt());
    int free =
        IntStream.iterate(port + 10, first -> first <= FIRST_PORT_MAX, first -> first + 10)
            .filter(first -> firstBusyPort(instances(first)).isEmpty())
            .findFirst()
            .orElseThrow(() -> new IOException(problem + ", or choose a lower --port"));
    String command = ManagerCommand.program() + " cluster try --port " + free;
    if (isSaved) {
      throw new IOException(
          "%s. The cluster in %s keeps its ports; to try a new one on other ports, run: %s"
              .formatted(problem, dir, command));
    }
    String sameDir = dir == null ? "" : " --dir '" + dir.toString().replace("'", "'\\''") + "'";
    throw new IOException(problem + ", or use other ports: " + command + sameDir);
  }

  private static OptionalInt firstBusyPort(List<Instance> nodes) {
    return nodes.stream()
        .flatMap(node -> node.ports().all().stream())
        .mapToInt(Integer::intValue)
        .filter(TryCommand::isBusy)
        .findFirst();
  }

  /// Whether a port is in use. On macOS, the loopback and the wildcard address do not conflict, so
  /// both are tested. Binding a privileged port can fail even if the port is free, so such ports
  /// are left to the manager's own check.
  private static boolean isBusy(int port) {
    try {
      new ServerSocket(port, 1, InetAddress.getLoopbackAddress()).close();
      new ServerSocket(port).close();
      return false;
    } catch (IOException unavailable) {
      return port >= UNPRIVILEGED_PORT_MIN;
    }
  }

  private void run(ManagedGroup group) throws IOException, InterruptedException {
    print("Starting three nodes ...");
    // Upgrade rather than just start, because an earlier run in this folder may have installed a
    // different build.
    group.upgrade(null);
    findProcesses(group);
    explain(group.group().instances(), group.firstPasswordOnce());
    while (true) {
      TimeUnit.SECONDS.sleep(1);
      List<String> gone = findProcesses(group);
      if (!gone.isEmpty()) {
        restart(group, gone);
      }
    }
  }

  /// @return the nodes that have no running process
  private List<String> findProcesses(ManagedGroup group) throws IOException {
    List<String> gone = new ArrayList<>();
    for (Instance node : group.group().instances()) {
      group
          .process(node.name())
          .ifPresentOrElse(
              process -> processes.put(node.name(), process), () -> gone.add(node.name()));
    }
    return gone;
  }

  private void explain(List<Instance> nodes, @Nullable String password) {
    String relais = ManagerCommand.program();
    print("", "They are one broker now:", "");
    for (Instance node : nodes) {
      print(
          "  %s   mqtt://%s   dashboard http://127.0.0.1:%d/   process %s"
              .formatted(
                  node.name(), node.mqtt(), node.ports().dashboard(), processes.get(node.name())));
    }
    print(
        "",
        "Sign in to any dashboard as admin, with "
            + (password == null ? "the same password as before." : "the password " + password),
        "For '%s ctl', first run: export RELAIS_URL=http://127.0.0.1:%d"
            .formatted(relais, nodes.get(0).ports().dashboard()),
        "",
        "1. Subscribe on one node and publish on another, each in its own terminal:",
        "",
        "     %s sub -p %d -t 'plant/#' -v".formatted(relais, nodes.get(0).ports().mqtt()),
        "     %s pub -p %d -t plant/lyon -m hello -q 1"
            .formatted(relais, nodes.get(1).ports().mqtt()),
        "",
        "2. Kill a node, then publish again:",
        "",
        "     kill -9 " + processes.get(nodes.get(2).name()),
        "");
  }

  private void restart(ManagedGroup group, List<String> gone)
      throws IOException, InterruptedException {
    gone.forEach(
        name -> print("%s is down. It restarts in %d seconds.".formatted(name, DOWNTIME_SECONDS)));
    print(
        2 * gone.size() < NODES
            ? "The others continue, and no acknowledged message is lost."
            : "Without a majority, the cluster refuses new clients. No acknowledged message is lost.",
        "");
    TimeUnit.SECONDS.sleep(DOWNTIME_SECONDS);
    List<String> all = findProcesses(group); // more nodes may be down by now
    group.start(all);
    findProcesses(group);
    all.forEach(
        name ->
            print(
                "3. %s is back, with everything that it missed. Its process is now %s."
                    .formatted(name, processes.get(name))));
    print("   Press Ctrl-C to stop all nodes, or kill another one.", "");
  }

  private void print(String... lines) {
    PrintWriter out = spec.commandLine().getOut();
    for (String line : lines) {
      out.println(line);
    }
    out.flush();
  }
}
