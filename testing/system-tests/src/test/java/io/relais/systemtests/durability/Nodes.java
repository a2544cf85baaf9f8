package io.relais.systemtests.durability;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Random;

/// The nodes of a cluster that a test kills and cuts off, each known by its number from 0.
///
/// Owner: the test's thread; any thread may ask for an address.
interface Nodes extends AutoCloseable {
  int COUNT = 3;

  /// Where clients reach it, as of its last start.
  InetSocketAddress address(int node);

  /// The one that leads, or any other if nobody does.
  int leader();

  /// As SIGKILL.
  void kill(int node);

  /// It has been killed, and now its disk loses what was not synced.
  ///
  /// @return what was lost
  String cutPower(int node, Random random);

  /// Starts these again, and returns when they serve.
  void start(Iterable<Integer> nodes);

  /// It runs on and does not reach the others, until [#heal].
  void cutOff(int node);

  void heal(int node);

  /// Kills the server of an external log, and returns when it runs again.
  default void restartLog() {
    throw new IllegalStateException("These nodes keep their log themselves");
  }

  /// After which the others give up a node that is cut off.
  Duration silence();

  /// What is not the same on all nodes, once they are at rest; empty: nothing.
  String difference();

  /// What they printed.
  String output();

  @Override
  void close();
}
