package io.relais.lab;

import io.relais.lab.Network.Damage;
import io.relais.testkit.FaultyDisk;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;

/// Injects one fault, and later removes it.
///
/// Owner: the thread of the [Lab].
final class Injector {
  private static final List<Long> CLOCK_JUMPS_SECONDS = List.of(30L, 600L, 7_200L, 86_400L * 400);

  // Before a power cut, disk syncs are slowed down, so that there is always unsynced data. Before a
  // power cut of all nodes, syncs do not complete at all. A faulty node that acknowledges messages
  // without waiting for the sync then loses many messages, which the test detects.
  private static final Duration SLOW_SYNC = Duration.ofMillis(250);
  private static final Duration ENDLESS_SYNC = Duration.ofMinutes(1);
  private static final Duration STALL = Duration.ofSeconds(15);
  private static final int ATTEMPTS_MAX = 10;

  private interface Effect {
    boolean isSeen() throws IOException, InterruptedException;
  }

  private final Cluster cluster;
  private final Network network;
  private final Options options;
  private final List<String> program;
  private final Random random;
  private final Node leader;
  private final Deque<Threads.Step> repairs = new ArrayDeque<>();
  private final Client client;
  // Tells whether the fault has affected a node. The default is always true, because multi-step
  // faults such as a rolling restart verify their own effect.
  private Effect effect = () -> true;

  /// @param program the `relais` command of this build
  /// @param leader the leader at the start of the round
  /// @param client the client for faults that publish messages
  Injector(
      Cluster cluster,
      Network network,
      Options options,
      List<String> program,
      Random random,
      Node leader,
      Client client) {
    this.client = client;
    this.cluster = cluster;
    this.network = network;
    this.options = options;
    this.program = program;
    this.random = random;
    this.leader = leader;
  }

  /// Injects a fault.
  ///
  /// @return a description of what was done
  String inject(Fault fault) throws IOException, InterruptedException, StuckException {
    List<Node> victims = victims();
    Node victim = victims.getFirst();
    var procedures = new Procedures(cluster, program, leader);
    var sicknesses = new Sicknesses(cluster, random);
    return switch (fault) {
      case KILL -> kill(List.of(victim));
      case KILL_MAJORITY -> kill(voters(victims, cluster.voters().size() / 2 + 1));
      case KILL_ALL -> kill(victims);
      case KILL_STARTING -> killWhileStarting(victim);
      case PAUSE -> pause(victim);
      case POWER_CUT -> cutPower(List.of(victim), SLOW_SYNC);
      case POWER_CUT_ALL -> cutPower(victims, ENDLESS_SYNC);
      case LOST_DATA -> loseData(victim);
      case UNPLUG ->
          damage(Damage.cut(touches(victim)), "cuts " + describe(victim) + " off from everybody");
      case PARTITION -> partition(voters(victims, cluster.voters().size() / 2));
      case PARTIAL_PARTITION -> cutLink(victim, victims.get(1));
      case ONE_WAY -> cutOneWay(victim);
      case DELAY -> impair(victim, 0, random.nextInt(20, 300));
      case LOSS -> impair(victim, random.nextInt(2, 30), 0);
      case SLOW_DISK -> slowDisk(victim);
      case FULL_DISK -> fillDisk(victim);
      case FAILING_DISK -> failDisk(victim);
      case CLOCK_JUMP -> moveClock(victim);
      case HUNG_DISK -> hangDisk(victim);
      case BLOCKED_PORT -> blockPort(victim);
      case ROLLING_RESTART -> procedures.restartInTurn();
      case UPGRADE -> procedures.upgrade(options.previousProgram());
      case MOVE -> procedures.move(random.nextBoolean() ? victims : List.of(victim));
      case LOST_MAJORITY -> procedures.loseMajority();
      case REPLACE -> procedures.replaceInTurn(victims);
      case NEW_AUTHORITY -> procedures.rotateCa();
      case BIT_FLIP -> sicknesses.flipBit(victim, victims.get(1));
      case SNAPSHOTS -> sicknesses.restoreSnapshots(victim);
      case DNS_OUTAGE -> sicknesses.failDns(leader);
      case LARGE_MESSAGE -> procedures.publishLarge(victim, network, client);
    };
  }

  /// Whether the fault has affected a node. A fault without an effect would prove nothing.
  boolean hasEffect() throws IOException, InterruptedException {
    return effect.isSeen();
  }

  /// Removes the fault, without waiting for the nodes to recover.
  void heal() throws IOException, InterruptedException {
    while (!repairs.isEmpty()) {
      repairs.pop().run();
    }
  }

  /// Returns all nodes in random order, with the leader first in half of the cases. The same seed
  /// puts the leader at the same index, regardless of which node is the leader.
  private List<Node> victims() {
    List<Node> nodes = followers();
    Collections.shuffle(nodes, random);
    nodes.add(random.nextBoolean() ? 0 : 1 + random.nextInt(nodes.size()), leader);
    return nodes;
  }

  private List<Node> followers() {
    List<Node> nodes = new ArrayList<>(cluster.nodes());
    nodes.remove(leader);
    return nodes;
  }

  private List<Node> voters(List<Node> from, int count) {
    return from.stream().filter(cluster.voters()::contains).limit(count).toList();
  }

  private String describe(Node node) {
    return node == leader ? node + " (leader)" : node.name();
  }

  private String describe(List<Node> nodes) {
    return nodes.stream().map(this::describe).collect(Collectors.joining(", "));
  }

  // ---- processes

  private String kill(List<Node> nodes) throws IOException, InterruptedException {
    expectExit(nodes);
    Node.kill(nodes);
    nodes.forEach(node -> repairs.push(node::start));
    return "kills " + describe(nodes);
  }

  /// Call this before killing the nodes. It makes [#hasEffect] return true if at least one of them
  /// is running now.
  private void expectExit(List<Node> nodes) throws IOException {
    boolean any = false;
    for (Node node : nodes) {
      any |= node.isRunning();
    }
    boolean hasRun = any;
    effect = () -> hasRun;
  }

  private String killWhileStarting(Node node) throws IOException, InterruptedException {
    kill(List.of(node));
    for (int i = 0; i < 3; i++) {
      interruptStart(node);
    }
    return "kills " + describe(node) + ", and three more times while it starts";
  }

  private void interruptStart(Node node) throws IOException, InterruptedException {
    node.start();
    Thread.sleep(random.nextInt(500, 5_000));
    if (random.nextBoolean()) {
      Node.kill(List.of(node));
    } else {
      Node.cutPower(List.of(node), random);
    }
  }

  private String pause(Node node) {
    node.signal("STOP");
    effect = () -> !node.isRunning();
    repairs.push(() -> node.signal("CONT"));
    return "pauses " + describe(node);
  }

  private String cutPower(List<Node> nodes, Duration lastSyncs)
      throws IOException, InterruptedException {
    if (options.weakening == Weakening.NO_SYNC) {
      awaitUnsyncedAcks(nodes);
      expectExit(nodes);
      Node.cutPower(nodes, FaultyDisk.Remains.STRICT, random);
    } else {
      nodes.forEach(node -> node.disk().slowSyncs(lastSyncs));
      Thread.sleep(random.nextInt(1_000, 2_000));
      expectExit(nodes);
      Node.cutPower(nodes, random);
    }
    for (Node node : nodes) {
      node.disk().slowSyncs(Duration.ZERO);
      repairs.push(node::start);
    }
    return "cuts the power of " + describe(nodes);
  }

  /// Makes disk syncs hang, and waits until the nodes have acknowledged messages that cannot have
  /// been synced. That is certain once the new acknowledgements outnumber the messages that can
  /// have been in flight when the syncs began to hang.
  ///
  /// The deliberate bug `NO_SYNC` makes nodes acknowledge without syncing, but they still wait for
  /// the sync of a Raft vote or a new file. So if the acknowledgements stall, the method lets the
  /// syncs finish and tries again.
  private void awaitUnsyncedAcks(List<Node> nodes) throws IOException, InterruptedException {
    for (int attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
      nodes.forEach(node -> node.disk().slowSyncs(ENDLESS_SYNC));
      if (awaitAcksAbove(Clients.inFlightMax(options))) {
        return;
      }
      nodes.forEach(node -> node.disk().slowSyncs(Duration.ZERO));
      var _ = awaitAcksAbove(Clients.inFlightMax(options));
    }
    throw new IOException("The weakened nodes wait for their disks, so this run proves nothing");
  }

  /// Waits for more than `count` further acknowledgements.
  ///
  /// @return false if they have not arrived within [#STALL]
  private boolean awaitAcksAbove(int count) throws InterruptedException {
    long before = acks();
    long startNanos = System.nanoTime();
    while (acks() - before <= count) {
      if (System.nanoTime() - startNanos > STALL.toNanos()) {
        return false;
      }
      Thread.sleep(50);
    }
    return true;
  }

  private long acks() {
    return client.history().query(checker -> checker.statistics().count(Event.Kind.ACKED));
  }

  private String loseData(Node node) throws IOException, InterruptedException {
    kill(List.of(node));
    node.replaceDisk();
    if (random.nextBoolean()) {
      return "gives " + describe(node) + " an empty disk";
    }
    interruptStart(node);
    return "gives " + describe(node) + " an empty disk, and kills it while it starts";
  }

  // ---- the network

  private String damage(Damage damage, String description) {
    repairs.push(network.add(damage)::run);
    effect = damage::hasHit;
    return description;
  }

  private static BiPredicate<Integer, Integer> touches(Node node) {
    return (from, to) -> from == node.number() || to == node.number();
  }

  /// Returns a network fault that drops the selected packets, but only between nodes. Clients still
  /// reach all nodes.
  private static Damage cutBetweenNodes(BiPredicate<Integer, Integer> affects) {
    return Damage.cut(affects.and((from, to) -> from != Network.CLIENTS && to != Network.CLIENTS));
  }

  private String partition(List<Node> minority) {
    Set<Integer> side = minority.stream().map(Node::number).collect(Collectors.toSet());
    return damage(
        cutBetweenNodes((from, to) -> side.contains(from) != side.contains(to)),
        "cuts " + describe(minority) + " off from the other nodes");
  }

  private String cutLink(Node node, Node other) {
    return damage(
        Damage.cut(touches(node).and(touches(other))),
        "cuts the link between " + describe(node) + " and " + describe(other));
  }

  private String cutOneWay(Node node) {
    boolean dropsInbound = random.nextBoolean();
    return damage(
        cutBetweenNodes((from, to) -> (dropsInbound ? to : from) == node.number()),
        dropsInbound
            ? "drops what the other nodes send to " + describe(node)
            : "drops what " + describe(node) + " sends to the other nodes");
  }

  private String blockPort(Node node) {
    return damage(
        Damage.cut((_, to) -> to == node.number()).onlyTo(cluster.peerPort(node.number())),
        "blocks the cluster port of " + describe(node));
  }

  private String impair(Node node, int lossPercent, int delayMillis) {
    boolean isEverywhere = random.nextBoolean();
    String packets = isEverywhere ? "all packets" : "the packets of " + describe(node);
    return damage(
        new Damage(isEverywhere ? (_, _) -> true : touches(node))
            .losing(lossPercent)
            .delaying(delayMillis),
        lossPercent > 0
            ? "drops %d %% of %s".formatted(lossPercent, packets)
            : "delays %s by %d ms".formatted(packets, delayMillis));
  }

  // ---- disks and clocks

  private FaultyDisk disk(Node node) {
    FaultyDisk disk = node.disk();
    repairs.push(disk::heal);
    return disk;
  }

  private String slowDisk(Node node) {
    int millis = random.nextInt(100, 3_000);
    slowSyncs(node, Duration.ofMillis(millis));
    return "makes each sync of %s take %d ms".formatted(describe(node), millis);
  }

  private String hangDisk(Node node) {
    slowSyncs(node, Duration.ofHours(1));
    return "lets the syncs of " + describe(node) + " hang";
  }

  private void slowSyncs(Node node, Duration syncDuration) {
    FaultyDisk disk = disk(node);
    disk.slowSyncs(syncDuration);
    long before = disk.syncs();
    effect = () -> disk.syncs() > before;
  }

  private String fillDisk(Node node) throws IOException {
    int mebibytes = random.nextInt(3) == 0 ? 1 : 200;
    if (mebibytes == 1) {
      node.endanger();
    }
    long outputPosition = node.outputBytes();
    disk(node).free((long) mebibytes << 20);
    effect = () -> node.outputFrom(outputPosition).contains("MiB free");
    return "leaves %d MiB free on the disk of %s".formatted(mebibytes, describe(node));
  }

  private String failDisk(Node node) {
    FaultyDisk.Fault[] errors = FaultyDisk.Fault.values();
    FaultyDisk.Fault error = errors[random.nextInt(errors.length)];
    boolean isSync = random.nextBoolean();
    node.endanger();
    long before = node.disk().faults();
    effect = () -> node.disk().faults() > before;
    if (isSync) {
      disk(node).failSyncs(error, 0);
    } else {
      disk(node).failWrites(error, 0);
    }
    return "lets the %s of %s fail with %s"
        .formatted(isSync ? "syncs" : "writes", describe(node), error);
  }

  private String moveClock(Node node) throws IOException, InterruptedException {
    long seconds = CLOCK_JUMPS_SECONDS.get(random.nextInt(CLOCK_JUMPS_SECONDS.size()));
    long ahead = random.nextBoolean() ? seconds : -seconds;
    // Allow the node to exit: if it starts with the wrong time, it may reject its own certificate.
    node.endanger();
    node.setClock(ahead);
    Thread.sleep(Node.CLOCK_DELAY);
    repairs.push(() -> node.setClock(0));
    effect =
        () -> Duration.between(Instant.now(), cluster.clock(node)).abs().toSeconds() > seconds / 2;
    return "moves the clock of %s by %+d s".formatted(describe(node), ahead);
  }
}
