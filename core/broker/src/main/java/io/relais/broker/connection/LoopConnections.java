package io.relais.broker.connection;

import io.relais.broker.count.Counter;
import io.relais.broker.loop.Loop;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/// The connections of a loop.
///
/// Owner: the loop.
public final class LoopConnections {
  private final Loop loop;
  private final AtomicInteger nodeCount;
  private final Set<Connection> connections = new HashSet<>();

  /// @param nodeCount the counter for the connections of all loops
  LoopConnections(Loop loop, AtomicInteger nodeCount) {
    this.loop = loop;
    this.nodeCount = nodeCount;
  }

  void add(Connection connection) {
    assert loop.inEventLoop();
    connections.add(connection);
    loop.counters().increment(Counter.CONNECTIONS_OPENED);
    nodeCount.incrementAndGet();
  }

  void remove(Connection connection) {
    assert loop.inEventLoop();
    if (connections.remove(connection)) {
      loop.counters().increment(Counter.CONNECTIONS_CLOSED);
      nodeCount.decrementAndGet();
    }
  }

  /// Returns the total number of connections on all loops. May be called from any thread.
  public int countOfNode() {
    return nodeCount.get();
  }

  public void forEach(Consumer<Connection> action) {
    assert loop.inEventLoop();
    // Copy the list, because the action may close connections.
    List.copyOf(connections).forEach(action);
  }

  /// Runs an action on the loop for each connection. May be called from any thread.
  public void submitForEach(Consumer<Connection> action) {
    loop.eventLoop().execute(() -> forEach(action));
  }
}
