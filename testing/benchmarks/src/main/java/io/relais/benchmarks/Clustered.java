package io.relais.benchmarks;

import io.relais.benchmarks.Broker.Launched;
import io.relais.benchmarks.Broker.Relais;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/// `testing/benchmarks/cluster`: runs a cluster of three nodes on this machine. It measures
/// startup, stored messages, messages between nodes, recovery from killed nodes, and the REST API.
///
/// Owner: the main thread.
final class Clustered {
  private static final int NODES = 3;
  private static final int WARM_SECONDS = 5;

  /// How long a client keeps publishing after a node was killed.
  private static final long WATCHED_NANOS = TimeUnit.SECONDS.toNanos(10);

  private static final String USAGE =
      """
      testing/benchmarks/cluster [--seconds N] [--kills N] [--only A,B] [--save]
      Starts three nodes, puts them under load, and kills them in turn.

        --seconds   of each load, default 10
        --kills     default 6; each takes about 15 s
        --only      of between, stored, kills, return and api; default: all of them
        --save      also writes the output to testing/benchmarks/results/cluster.txt
      """;

  /// The parts of the benchmark, in the order in which they run. `between` is first, because the
  /// other parts leave persistent sessions that would receive the messages of `between`.
  private static final List<String> PARTS = List.of("between", "stored", "kills", "return", "api");

  private static final int ROUNDS = 3;
  private static final int MOVING_CLIENTS = 10_000;
  private static final int STORED_SESSIONS = 100_000;

  private record Load(String name, String options, String rate) {}

  /// In these loads, each message is stored by all nodes, and synced by a majority, before it is
  /// acknowledged.
  private static final List<Load> LOADS =
      List.of(
          new Load("online", "p2p -P 8 -w 500 --persist --acks", "recv_per_s"),
          new Load("online, 5,000/s", "latency -P 8 -r 5000 --persist --acks", "recv_per_s"));

  private static final Load OFFLINE =
      new Load("offline", "offline -S 8 -n 20000 -P 8 -w 500 --acks", "enqueue_per_s");

  private final Nodes nodes;

  private Clustered(Nodes nodes) {
    this.nodes = nodes;
  }

  public static void main(String[] args) throws InterruptedException {
    Program.run("testing/benchmarks/cluster", USAGE, args, Clustered::run);
  }

  private static int run(Path root, List<String> words, Children children)
      throws IOException, InterruptedException {
    var line = new CommandLine(words);
    int seconds = line.integer("--seconds", 10, 1, 99);
    int kills = line.integer("--kills", 6, 1, 99);
    List<String> parts = line.someOf("--only", PARTS, PARTS);
    line.rejectUnknown();
    var bench = new Bench(root, children);
    Machine machine = Machine.here(root, children);
    Launched relais =
        new Relais("relais", root.resolve("relais"), List.of(), "")
            .administeredBy(Operator.PASSWORD);
    try (Nodes nodes = Nodes.start(bench, relais, NODES, bench.newRunDirectory())) {
      new Clustered(nodes).measure(parts, seconds, kills);
    }
    System.out.print(machine.text());
    return 0;
  }

  private void measure(List<String> parts, int seconds, int kills)
      throws IOException, InterruptedException {
    System.out.println("new cluster ready after ms: " + readyMillis());
    for (String part : parts) {
      switch (part) {
        case "stored" -> measureStored(seconds);
        case "between" -> measureBetweenNodes(seconds);
        case "kills" -> measureKills(kills);
        case "return" -> measureReturn();
        case "api" -> measureApi();
        default -> throw new IllegalArgumentException(part);
      }
    }
  }

  private List<Long> readyMillis() {
    return nodes.all().stream().map(node -> node.readyAfter().toMillis()).toList();
  }

  // ---- measurements

  private void measureStored(int seconds) throws IOException, InterruptedException {
    for (Load load : LOADS) {
      System.out.println(measureLoad(load, seconds));
    }
    System.out.println(measureLoad(OFFLINE, seconds));
  }

  private void measureBetweenNodes(int seconds) throws IOException, InterruptedException {
    List<RunningBroker> other = List.of(nodes.get(1));
    List<List<String>> rows =
        List.of(
            compare("QoS 0, messages/s", "p2p -P 10 -q 0 -E 2000", "recv_per_s", other, seconds),
            compare(
                "QoS 1, messages/s", "p2p -P 10 -q 1 -w 500 -E 500", "recv_per_s", other, seconds),
            compare(
                "QoS 0 at 2,000/s, p50 in us", "latency -P 10 -r 2000 -q 0", "p50", other, seconds),
            compare(
                "QoS 1 at 2,000/s, p50 in us", "latency -P 10 -r 2000 -q 1", "p50", other, seconds),
            compare(
                "QoS 0 to 300, deliveries/s",
                "fanout -P 1 -S 300 -q 0 -E 200",
                "recv_per_s",
                nodes.all(),
                seconds));
    System.out.print(
        new Table(
                List.of("transient subscribers", "on the publishers' node", "on other nodes"),
                rows,
                1,
                0)
            .text());
  }

  /// Runs a load with the subscribers on the same node as the publishers, and with the subscribers
  /// on the nodes in `others`. The two cases run alternately. Returns a table row that compares
  /// them.
  private List<String> compare(
      String title, String options, String figure, List<RunningBroker> others, int seconds)
      throws IOException, InterruptedException {
    String near = options + " -V 5 -W 1 -t " + Math.max(1, seconds / ROUNDS);
    String far = near + Nodes.subscribersOn(others);
    List<Double> localResults = new ArrayList<>();
    List<Double> remoteResults = new ArrayList<>();
    for (int round = 0; round < ROUNDS; round++) {
      localResults.add(nodes.load(0, near).number(figure));
      remoteResults.add(nodes.load(0, far).number(figure));
    }
    return List.of(
        title, Table.spread(Spread.of(localResults)), Table.spread(Spread.of(remoteResults)));
  }

  private void measureKills(int kills) throws IOException, InterruptedException {
    Map<String, List<Long>> pauses = new TreeMap<>();
    for (int kill = 0; kill < kills; kill++) {
      int node = kill % NODES;
      String response = new Operator(nodes.get(node)).call("GET", "/api/v1/nodes", null);
      boolean leads =
          response.matches(".*\"id\":\"n%d\"[^}]*\"role\":\"leader\".*".formatted(node + 1));
      pauses
          .computeIfAbsent(leads ? "leader" : "follower", _ -> new ArrayList<>())
          .add(pauseMillis(node));
    }
    System.out.println("longest wait for an acknowledgement after each kill, in ms: " + pauses);
  }

  /// Kills the last node and measures how long its clients take to move to the other nodes. Then
  /// measures how long the node takes to restart after it has missed many messages.
  private void measureReturn() throws IOException, InterruptedException {
    try (var before = new Crowd(nodes.get(NODES - 1))) {
      before.connect(MOVING_CLIENTS);
      nodes.get(NODES - 1).kill();
    }
    try (var after = new Crowd(nodes.get(0), nodes.get(1))) {
      long killed = System.nanoTime();
      after.connect(MOVING_CLIENTS);
      System.out.printf(
          "%,d clients of a killed node have connected and subscribed again after %,d ms%n",
          MOVING_CLIENTS, TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - killed));
    }
    LoadReport missed = nodes.load(0, "offline -S 8 -n 125000 -P 8 -w 500 -q 1 -V 5 -k 0");
    nodes.startNode(NODES - 1);
    System.out.printf(
        "a node that missed %,.0f messages is ready after %,d ms%n",
        missed.number("sent"), nodes.get(NODES - 1).readyAfter().toMillis());
  }

  private void measureApi() throws IOException, InterruptedException {
    try (var crowd = new Crowd(nodes.all().toArray(RunningBroker[]::new))) {
      crowd.store(STORED_SESSIONS);
    }
    System.out.println(
        new Operator(nodes.get(0))
            .callTable("with %,d sessions stored".formatted(STORED_SESSIONS), STORED_SESSIONS));
  }

  private String measureLoad(Load load, int seconds) throws IOException, InterruptedException {
    String time = load == OFFLINE ? "" : " -t %d -W %d".formatted(seconds, WARM_SECONDS);
    LoadReport report = nodes.load(0, load.options + " -q 1 -V 5 -k 0" + time);
    String acks = load == OFFLINE ? "enqueue_ack_" : "ack_";
    return "%-16s %,.0f messages/s, acknowledged after %,.0f us (p50) and %,.0f us (p99)"
        .formatted(
            load.name,
            report.number(load.rate),
            report.number(acks + "p50"),
            report.number(acks + "p99"));
  }

  /// Kills a node while a client of another node publishes, and then restarts the killed node.
  /// Returns the longest wait for an acknowledgement.
  private long pauseMillis(int node) throws IOException, InterruptedException {
    RunningBroker other = nodes.get(node + 1);
    long longest = 0;
    try (Socket socket = Crowd.open(other, 0)) {
      var out = new ByteArrayOutputStream();
      Crowd.connect(out, "pulse", null, null, false);
      socket.getOutputStream().write(out.toByteArray());
      var in = new DataInputStream(socket.getInputStream());
      Crowd.expectResponse(in, 0x20, 1, "pulse");
      pulse(socket, in);
      nodes.get(node).kill();
      long killed = System.nanoTime();
      while (System.nanoTime() - killed < WATCHED_NANOS) {
        long sent = System.nanoTime();
        pulse(socket, in);
        longest = Math.max(longest, System.nanoTime() - sent);
      }
    }
    nodes.startNode(node);
    return TimeUnit.NANOSECONDS.toMillis(longest);
  }

  /// Publishes a retained message, which every node must store, and waits for the PUBACK.
  private static void pulse(Socket socket, DataInputStream in) throws IOException {
    var packet = new ByteArrayOutputStream();
    packet.writeBytes(new byte[] {0x33, 11}); // QoS 1, retained
    Crowd.writeString(packet, "pulse");
    packet.writeBytes(new byte[] {0, 1, 0, 'x'}); // packet id, no properties
    socket.getOutputStream().write(packet.toByteArray());
    if (in.read() != 0x40) {
      throw new IOException("a message was not acknowledged");
    }
    in.skipNBytes(in.readUnsignedByte());
  }
}
