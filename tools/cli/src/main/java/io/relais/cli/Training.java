package io.relais.cli;

import io.relais.node.loader.Loaded;
import io.relais.server.ServerNode;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/// The training run that `dist/packaging/train` executes to create the JVM's startup cache (AOT
/// cache). The cache records only the classes that one JVM loads, so this one JVM runs a single
/// node, some `relais` commands and a cluster.
///
/// Limits: five minutes.
final class Training {
  private static final int MINUTES_MAX = 5;
  private static final int FIRST_PORT = 10_000;
  private static final int LAST_PORT = 18_000;
  private static final int ATTEMPTS_MAX = 100;

  /// Enough messages to trigger the JVM's quick compiler (C1).
  private static final int FEW_MESSAGES = 600;

  /// Enough messages to trigger the optimizing compiler (C2). See `Tier4InvocationThreshold` in
  /// `jvm.options`.
  private static final int MANY_MESSAGES = 64_000;

  /// Enough queued messages to trigger C2 for the code that runs once per batch.
  private static final int STORED_MESSAGES = 200_000;

  private Training() {}

  /// @param arguments `node` to run only a single node, or `cluster` to also run a cluster
  public static void main(String... arguments) {
    var training =
        new FutureTask<>(
            () -> {
              boolean isCluster = arguments[0].equals("cluster");
              // When creating the JVM startup cache for clusters, skip the long single-node run.
              // Messages take different code paths in a cluster, so optimizing the single-node path
              // would be wasted.
              runNode(!isCluster && !Boolean.getBoolean("relais.training.short"));
              if (isCluster) {
                runCluster();
              }
              return 0;
            });
    Thread.ofPlatform().start(training);
    try {
      System.exit(training.get(MINUTES_MAX, TimeUnit.MINUTES));
    } catch (ExecutionException | InterruptedException | TimeoutException e) {
      fail(e);
    }
  }

  /// @param optimizes whether to send enough messages for the JVM to optimize the message path
  private static void runNode(boolean optimizes)
      throws IOException, ExecutionException, InterruptedException {
    Main.commandLine("start").parseArgs("start", "--set=store=disk");
    var _ = PlainStart.parse("start"); // only to load its classes
    Files.writeString(Path.of("users"), TrainingFleet.PASSWORD_FILE);
    try (ServerNode single = start("data=single", "authentication.password-file=users").get()) {
      System.out.println(NodeProcess.readyMessage(single.serving(), single.api(), false));
      TrainingFleet.visit(port(single));
      sendMessages(port(single), optimizes);
      run("pub -t training -m 1 -r -q 1 -p " + port(single) + " -u u -P p");
      run("sub -t training -C 1 -p " + port(single) + " -u u -P p");
      run("ctl clients -n 1 --url http://127.0.0.1:" + single.api().getPort());
    }
  }

  private static void sendMessages(int port, boolean optimizes) throws IOException {
    try (var traffic = new TrainingTraffic(port, false)) {
      traffic.leaveMessage();
      traffic.broadcast(FEW_MESSAGES); // exercises all branches before any code is optimized
      traffic.sendInPairs(FEW_MESSAGES);
      traffic.fillAndDrainQueues(FEW_MESSAGES);
      if (optimizes) {
        traffic.fillAndDrainQueues(STORED_MESSAGES);
        traffic.broadcast(MANY_MESSAGES);
        traffic.sendInPairs(MANY_MESSAGES);
      }
    }
    try (var traffic = new TrainingTraffic(port, true)) {
      traffic.sendInPairs(FEW_MESSAGES);
    }
  }

  private static void runCluster() throws IOException, ExecutionException, InterruptedException {
    run("certs --cluster a,b");
    int port = freePorts();
    String members = "a=127.0.0.1:%s,b=127.0.0.1:%s".formatted(port, port + 1);
    Future<ServerNode> a = startMember("a", members);
    ServerNode b = startMember("b", members).get();
    ServerNode leader = a.get();
    TrainingFleet.visit(port(b));
    TrainingFleet.visit(port(leader)); // the same devices reconnect
    TrainingFleet.exchange(port(b), port(leader));
    TrainingFleet.exchange(port(leader), port(b));
    b.close();
    leader.close();
  }

  private static int port(ServerNode node) {
    return ((InetSocketAddress) node.serving().getFirst().address()).getPort();
  }

  private static Future<ServerNode> startMember(String name, String members) {
    return start(
        "node.id=" + name,
        "data=" + name,
        "authentication.password-file=users",
        "cluster.members=" + members,
        "cluster.tls.ca=certs/cluster-ca.crt",
        "cluster.tls.certificate=certs/cluster-" + name + ".crt",
        "cluster.tls.key=certs/cluster-" + name + ".key");
  }

  private static Future<ServerNode> start(String... settings) {
    var options = new ConfigurationOptions();
    options.file = Path.of("relais.yaml");
    options.listen = List.of("127.0.0.1:0", "websocket://127.0.0.1:0");
    options.set = List.of(settings);
    Loaded loaded = options.load();
    var node =
        new FutureTask<>(
            () ->
                ServerNode.start(
                    loaded, ServerNode.Extensions.NONE, Version.ofRelais(), Training::fail));
    Thread.ofPlatform().start(node);
    return node;
  }

  private static void run(String command) throws IOException {
    String[] words = command.split(" ", -1);
    if (Main.commandLine(words).execute(words) != 0) {
      throw new IOException("`relais " + command + "` failed");
    }
  }

  /// Finds two consecutive free ports for the cluster members, and returns the first. The ports are
  /// below the ephemeral port range, so they stay free.
  private static int freePorts() throws IOException {
    for (int attempt = 1; ; attempt++) {
      int port = ThreadLocalRandom.current().nextInt(FIRST_PORT, LAST_PORT);
      try {
        for (int above : List.of(0, 1)) {
          new ServerSocket(port + above, 1, InetAddress.getLoopbackAddress()).close();
        }
        return port;
      } catch (BindException e) {
        if (attempt == ATTEMPTS_MAX) {
          throw e;
        }
      }
    }
  }

  private static void fail(Throwable cause) {
    cause.printStackTrace(System.err);
    Runtime.getRuntime().halt(Failures.FAILED);
  }
}
