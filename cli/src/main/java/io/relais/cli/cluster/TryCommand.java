package io.relais.cli.cluster;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/// `relais cluster try`: three nodes, and what to do with them. A node that is killed starts again.
///
/// Owner: the main thread, then one thread for each node; the JVM's shutdown thread ends the nodes.
@Command(
    name = "try",
    mixinStandardHelpOptions = true,
    description =
        "Starts three nodes on this machine and shows what they can do. Stop them with Ctrl-C.")
final class TryCommand implements Callable<Integer> {
  private static final int NODES = 3;
  private static final int AWAY_SECONDS = 10;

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

  private final List<NodeProcess> nodes = new ArrayList<>();

  @Override
  public Integer call() throws IOException, InterruptedException {
    Path folder = dir == null ? Files.createTempDirectory("relais-cluster-") : dir;
    Runtime.getRuntime().addShutdownHook(new Thread(() -> end(folder), "relais-end"));
    String members =
        IntStream.rangeClosed(1, NODES)
            .mapToObj(i -> "n%d=127.0.0.1:%d".formatted(i, port + 6_000 + i - 1))
            .collect(Collectors.joining(","));
    for (int i = 0; i < NODES; i++) {
      String name = "n" + (i + 1);
      nodes.add(
          new NodeProcess(
              name,
              port + i,
              port + 6_200 + i,
              port + 16_200 + i,
              folder.resolve(name),
              List.of("cluster.members=" + members)));
    }
    print("Starting three nodes ...");
    List<CompletableFuture<String>> ready = new ArrayList<>();
    for (NodeProcess node : nodes) {
      ready.add(node.start());
    }
    awaitAll(ready);
    explain();
    List<Thread> keepers = new ArrayList<>();
    for (NodeProcess node : nodes) {
      keepers.add(Thread.ofVirtual().name("keeper of " + node.name).start(() -> keep(node)));
    }
    for (Thread keeper : keepers) {
      keeper.join();
    }
    return 1; // no node can start again
  }

  /// Waits for all nodes. If one has a problem, the others would wait for it without end.
  private static void awaitAll(List<CompletableFuture<String>> ready) throws IOException {
    List<CompletableFuture<String>> left = new ArrayList<>(ready);
    while (!left.isEmpty()) {
      CompletableFuture.anyOf(left.toArray(CompletableFuture[]::new)).join();
      for (CompletableFuture<String> one : left) {
        String problem = one.getNow("");
        if (!problem.isEmpty()) {
          throw new IOException(problem);
        }
      }
      left.removeIf(CompletableFuture::isDone);
    }
  }

  private void explain() {
    print("", "They are one broker now:", "");
    for (NodeProcess node : nodes) {
      print(
          "  %s   mqtt://127.0.0.1:%d   dashboard http://127.0.0.1:%d/   process %d"
              .formatted(node.name, node.port, node.adminPort, node.pid()));
    }
    print(
        "",
        "Sign in to any dashboard as admin. The first password is 'public'.",
        "For './relais ctl', first run: export RELAIS_URL=http://127.0.0.1:"
            + nodes.get(0).adminPort,
        "",
        "1. Subscribe on one node and publish on another, each in its own terminal:",
        "",
        "     ./relais sub -p %d -t 'plant/#' -v".formatted(nodes.get(0).port),
        "     ./relais pub -p %d -t plant/lyon -m hello -q 1".formatted(nodes.get(1).port),
        "",
        "2. Kill a node, then publish again:",
        "",
        "     kill -9 " + nodes.get(2).pid(),
        "");
  }

  /// Starts the node again whenever it dies, until that fails or the command ends.
  private void keep(NodeProcess node) {
    try {
      while (node.awaitDeath()) {
        restart(node);
      }
    } catch (IOException e) {
      if (!node.isOver()) {
        print(String.valueOf(e.getMessage()), "");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void restart(NodeProcess node) throws IOException, InterruptedException {
    boolean hasMajority = 2 * nodes.stream().filter(NodeProcess::isAlive).count() > NODES;
    print(
        "%s is gone. It starts again in %d seconds.".formatted(node.name, AWAY_SECONDS),
        hasMajority
            ? "The others continue, and no acknowledged message is lost."
            : "Without a majority, the cluster refuses new clients. No acknowledged message is lost.",
        "");
    TimeUnit.SECONDS.sleep(AWAY_SECONDS);
    awaitAll(List.of(node.start()));
    print(
        "3. %s is back, with everything that it missed. Its process is now %d."
            .formatted(node.name, node.pid()),
        "   Press Ctrl-C to stop all nodes, or kill another one.",
        "");
  }

  private void end(Path folder) {
    nodes.forEach(NodeProcess::end);
    try {
      for (NodeProcess node : nodes) {
        node.awaitEnd();
      }
      if (dir == null) {
        delete(folder);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (IOException e) {
      print("Could not delete " + folder + ": " + e.getMessage());
    }
  }

  private static void delete(Path folder) throws IOException {
    try (Stream<Path> all = Files.walk(folder)) {
      for (Path file : all.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    }
  }

  private synchronized void print(String... lines) {
    PrintWriter out = spec.commandLine().getOut();
    for (String line : lines) {
      out.println(line);
    }
    out.flush();
  }
}
