package io.relais.systemtests.durability;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Random;

/// The nodes of a cluster, numbered from 0, that a test can kill and partition.
///
/// Owner: the test thread; any thread may call [#address].
interface Nodes extends AutoCloseable {
  int COUNT = 3;

  /// Returns the address at which the node has accepted clients since its last start.
  InetSocketAddress address(int node);

  /// Returns the leader, or any node if there is no leader.
  int leader();

  /// Kills the node, as SIGKILL does.
  void kill(int node);

  /// Makes the disk of a killed node lose the data that was not synced.
  ///
  /// @return a description of what was lost
  String cutPower(int node, Random random);

  /// Restarts the given nodes, and returns when they are serving clients.
  void start(Iterable<Integer> nodes);

  /// Cuts the node off from the others until [#heal] is called. The node is not killed.
  void cutOff(int node);

  void heal(int node);

  /// Kills and restarts the server of an external log, and returns when the server is running
  /// again.
  default void restartLog() {
    throw new IllegalStateException("These nodes keep their log themselves");
  }

  /// Returns how long a node must be cut off before the other nodes declare it dead.
  Duration silence();

  /// Describes how the nodes' states differ once they are idle, or returns an empty string if they
  /// are identical.
  String difference();

  /// Returns the output of all nodes.
  String output();

  @Override
  void close();
}
