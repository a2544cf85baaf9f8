package io.relais.cluster.peer;

import java.io.IOException;
import java.net.Socket;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Tracks the incoming connections from other nodes. Each connection has a kind, such as one
/// request type from one node. If there are too many of one kind, the newest connection evicts the
/// oldest. So nobody can lock nodes out by holding connections open, and a node that restarts does
/// not have to wait for its old connections to close.
///
/// Owner: its lock.
final class InboundConnections implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(InboundConnections.class);

  private final Map<Socket, String> kinds = new LinkedHashMap<>(); // oldest first

  /// Adds a connection, or changes its kind. Closes the oldest connection of that kind if there are
  /// now more than `maxConnections`.
  synchronized void enter(Socket socket, String kind, int maxConnections) {
    kinds.remove(socket);
    kinds.put(socket, kind);
    List<Socket> sameKind = all(kind);
    if (sameKind.size() > maxConnections) {
      leave(sameKind.getFirst());
    }
  }

  /// Closes all connections of a kind.
  synchronized void leaveAll(String kind) {
    all(kind).forEach(this::leave);
  }

  private List<Socket> all(String kind) {
    return kinds.keySet().stream().filter(socket -> kind.equals(kinds.get(socket))).toList();
  }

  /// Closes a connection.
  synchronized void leave(Socket socket) {
    kinds.remove(socket);
    try {
      socket.close();
    } catch (IOException e) {
      LOG.debug("A connection could not be closed properly: {}", e.toString());
    }
  }

  @Override
  public synchronized void close() {
    List.copyOf(kinds.keySet()).forEach(this::leave);
  }
}
