package io.relais.lab;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;

/// Injects the faults that leave a node running but unhealthy. Each method takes several steps,
/// verifies that its fault had an effect, and returns a description of what it did.
///
/// Owner: the thread of the [Lab].
final class Sicknesses {
  private static final Duration SNAPSHOT_INTERVAL = Duration.ofSeconds(3);
  private static final String REPAIRED = "This node is repaired";

  private final Cluster cluster;
  private final Random random;

  Sicknesses(Cluster cluster, Random random) {
    this.cluster = cluster;
    this.random = random;
  }

  private List<Node> except(Node node) {
    return cluster.nodes().stream().filter(other -> other != node).toList();
  }

  /// Flips a bit in the Raft log or in a RocksDB table file of `node`, and waits until the node is
  /// repaired.
  ///
  /// @param other a second node that may lose its disk at the same time, so that it needs a copy of
  ///   the data while `node` is damaged
  String flipBit(Node node, Node other) throws IOException, InterruptedException, StuckException {
    node.endanger();
    node.stop();
    long outputPosition = node.outputBytes();
    String done;
    if (random.nextInt(3) == 0) {
      // Damage the first entry of the Raft log file. The node would mistake damage at the end of
      // the file for a write that a power cut interrupted.
      flipBitAt(largestFile(node.data().resolve("log"), "log_.*"), 12);
      node.disk().adopt();
      node.start();
      done = "has flipped a bit in the log of " + node;
    } else {
      // Starting writes a RocksDB table file, and the node soon checks its table files for damage.
      node.start();
      cluster.awaitReady(List.of(node));
      Path table = largestFile(node.data().resolve("state"), ".*\\.sst");
      flipBitAt(table, random.nextLong(Files.size(table) / 2));
      done = "has flipped a bit in a table file of " + node;
      if (random.nextBoolean()) {
        Node.kill(List.of(other));
        other.replaceDisk();
        other.start();
        done += ", and given " + other + " an empty disk";
      }
    }
    cluster.awaitOutput(node, outputPosition, REPAIRED);
    return done;
  }

  private static Path largestFile(Path folder, String namePattern) throws IOException {
    try (Stream<Path> files = Files.walk(folder)) {
      return files
          .filter(file -> file.getFileName().toString().matches(namePattern))
          .max(Comparator.comparingLong(file -> file.toFile().length()))
          .orElseThrow(() -> new IOException(folder + " has no file like " + namePattern));
    }
  }

  private static void flipBitAt(Path file, long position) throws IOException {
    try (var bytes = new RandomAccessFile(file.toFile(), "rw")) {
      bytes.seek(position);
      int original = bytes.read();
      bytes.seek(position);
      bytes.write(original ^ 1);
    }
  }

  /// Restores nodes from disk snapshots, in one of two ways chosen at random. Either `node` is
  /// restored while the others keep running. Or the whole cluster is restored as the manual
  /// describes, and the node with the newest data starts first.
  String restoreSnapshots(Node node) throws IOException, InterruptedException, StuckException {
    boolean restoresAll = random.nextBoolean();
    for (Node target : restoresAll ? cluster.nodes() : List.of(node)) {
      target.takeSnapshot();
      Thread.sleep(SNAPSHOT_INTERVAL);
    }
    if (!restoresAll) {
      node.stop();
      cluster.awaitReady(except(node));
      node.restoreSnapshot();
      node.start();
      return "has restored " + node + " from a snapshot";
    }
    Node newest = cluster.leader(); // only the leader's disk has every acknowledged message
    Node.kill(cluster.nodes());
    List<Node> majority = new ArrayList<>(List.of(newest));
    for (Node older : except(newest)) {
      older.restoreSnapshot();
      if (cluster.voters().contains(older) && 2 * majority.size() <= cluster.voters().size()) {
        majority.add(older);
      }
    }
    for (Node first : majority) {
      first.start();
    }
    cluster.awaitReady(majority);
    for (Node later : cluster.nodes()) {
      if (!majority.contains(later)) {
        later.start();
      }
    }
    return "has restored all nodes but " + newest + " from snapshots of different times";
  }

  /// Kills the leader during a DNS outage, so that the other nodes must elect a leader without DNS.
  String failDns(Node leader) throws IOException, InterruptedException, StuckException {
    boolean hangs = random.nextBoolean();
    Node follower = except(leader).getFirst();
    long outputPosition = follower.outputBytes();
    if (hangs) {
      cluster.dns().hang();
    } else {
      cluster.dns().fail();
    }
    try {
      cluster.awaitOutput(follower, outputPosition, "last known address");
      outputPosition = follower.outputBytes();
      Node.kill(List.of(leader));
      cluster.awaitOutput(follower, outputPosition, "leads the cluster");
      cluster.awaitReady(except(leader));
    } finally {
      cluster.dns().repair();
    }
    leader.start();
    return "has killed " + leader + " while DNS lookups " + (hangs ? "hung" : "failed");
  }
}
