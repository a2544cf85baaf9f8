package io.relais.lab;

import io.relais.lab.Network.Damage;
import io.relais.protocol.Packet;
import io.relais.protocol.Properties;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// Injects the faults that take several steps, such as a rolling restart (see [Fault#isRolling]).
/// Each method verifies that its fault had an effect, and returns a description of what it did.
///
/// Owner: the thread of the [Lab].
final class Procedures {
  private static final int LARGE_BYTES = 15 << 20;
  private static final int THIN_MEGABITS = 20;

  /// Free disk space that is enough for the default reserve and for messages, but not for the
  /// history.
  private static final long SMALL_DISK_BYTES = (512L + 120) << 20;

  private static final Duration LARGE_MAX = Duration.ofSeconds(30);

  private final Cluster cluster;
  private final List<String> program;
  private final Node leader;

  /// @param program the `relais` command of this build
  /// @param leader the leader at the start of the round
  Procedures(Cluster cluster, List<String> program, Node leader) {
    this.cluster = cluster;
    this.program = program;
    this.leader = leader;
  }

  private List<Node> followers() {
    List<Node> nodes = new ArrayList<>(cluster.nodes());
    nodes.remove(leader);
    return nodes;
  }

  String restartInTurn() throws IOException, InterruptedException, StuckException {
    for (Node node : followers()) {
      restart(node, program);
    }
    restart(leader, program);
    return "has restarted each node with SIGTERM, the leader last";
  }

  String upgrade(List<String> previous) throws IOException, InterruptedException, StuckException {
    Node first = followers().getFirst();
    restart(first, program);
    restart(first, previous);
    restartInTurn();
    cluster.finalizeUpgrade();
    return "has upgraded " + first + ", taken it back, upgraded all nodes and finalized";
  }

  private void restart(Node node, List<String> with)
      throws IOException, InterruptedException, StuckException {
    node.stop();
    node.install(with);
    node.start();
    cluster.awaitReady(List.of(node));
  }

  /// Restarts the given nodes at new addresses. The other nodes keep running with the old addresses
  /// in their settings.
  String move(List<Node> nodes) throws IOException, InterruptedException, StuckException {
    Node.kill(nodes);
    nodes.forEach(cluster::move);
    for (Node node : nodes) {
      node.start();
    }
    cluster.awaitReady(nodes);
    return "has killed " + nodes + ", and started them at other addresses";
  }

  /// Gives all followers empty disks, and recovers the cluster from the leader. The leader keeps
  /// its disk, because only the leader has every acknowledged message.
  String loseMajority() throws IOException, InterruptedException, StuckException {
    Node.kill(cluster.nodes());
    for (Node node : followers()) {
      node.replaceDisk();
    }
    long outputPosition = leader.outputBytes();
    for (Node node : cluster.voters()) {
      node.start();
    }
    cluster.awaitOutput(leader, outputPosition, "run `relais cluster recover` on " + leader.name());
    leader.stop();
    leader.recover();
    leader.start();
    cluster.addNonVoters();
    return "has given all nodes but " + leader + " empty disks, and recovered the cluster from it";
  }

  /// Removes each node from the cluster, and adds it again with an empty disk. The new disks have
  /// no room for the history until the cluster refuses a removal, so the last node has the only
  /// copy.
  String replaceInTurn(List<Node> nodes) throws IOException, InterruptedException, StuckException {
    Runnable enlargeDisks = () -> nodes.forEach(node -> node.disk().heal());
    for (Node node : nodes) {
      Node other = nodes.get(node == nodes.getFirst() ? 1 : 0);
      node.endanger(); // a removed node exits
      cluster.remove(node, other, enlargeDisks);
      Node.kill(List.of(node));
      node.replaceDisk();
      node.disk().free(SMALL_DISK_BYTES);
      cluster.add(node, other);
    }
    enlargeDisks.run();
    return "has replaced " + nodes + " in turn";
  }

  /// Replaces the cluster's CA, and then restarts the leader, so that the nodes must open new
  /// connections.
  String rotateCa() throws IOException, InterruptedException, StuckException {
    cluster.certificates().rotateCa(program);
    restart(leader, program);
    return "has changed the authority of the certificates, and restarted " + leader;
  }

  String publishLarge(Node node, Network network, Client client) throws StuckException {
    var thin =
        new Damage(
                (from, to) ->
                    (from == node.number() || to == node.number())
                        && from != Network.CLIENTS
                        && to != Network.CLIENTS)
            .limiting(THIN_MEGABITS);
    Runnable repair = network.add(thin);
    Packet.Connect connect = client.connecting(client.name()).keepAlive(0).packet();
    try (var connection = new Connection(node.number(), connect)) {
      // Publish the large retained message, and then an empty one, which deletes it.
      for (int bytes : List.of(LARGE_BYTES, 0)) {
        connection.send(
            new Packet.Publish(false, 1, true, Topics.LARGE, 1, Properties.NONE, new byte[bytes]));
        if (!(connection.read(LARGE_MAX.toNanos()) instanceof Packet.Puback ack)
            || ack.reason().isError()) {
          throw new IOException("it is not acknowledged");
        }
      }
    } catch (IOException e) {
      throw new StuckException(
          "a large message does not get through " + node + ": " + e.getMessage());
    } finally {
      repair.run();
    }
    return "has published %d MiB on %s, whose links had %d Mbit/s"
        .formatted(LARGE_BYTES >> 20, node, THIN_MEGABITS);
  }
}
