package io.relais.systemtests.durability.lives;

import io.relais.protocol.Packet;
import io.relais.protocol.ProtocolVersion;
import io.relais.systemtests.durability.Endpoint;
import io.relais.systemtests.durability.History;
import io.relais.testkit.Connecting;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;

/// The successive connections of one client. The client reads received packets whenever it chooses,
/// and any packets that are unread when the connection ends are lost.
///
/// Owner: the thread that runs [Lives].
final class Line {
  /// How a client ends its connection.
  enum Leaving {
    /// Sends DISCONNECT.
    GOODBYE,
    /// Closes the socket without sending DISCONNECT.
    CLOSE,
    /// Resets the connection, as a network failure would.
    CUT
  }

  final String id;
  final ProtocolVersion version;
  private final Node node;
  private final History history;
  private Queue<Packet> inbox = new ConcurrentLinkedQueue<>();
  private @Nullable Endpoint endpoint;
  private long connectedNanos;

  Line(String id, ProtocolVersion version, Node node, History history) {
    this.id = id;
    this.version = version;
    this.node = node;
    this.history = history;
  }

  boolean isOpen() {
    Endpoint now = endpoint;
    return now != null && now.isOpen();
  }

  /// Returns how many times the broker has died.
  int deaths() {
    return node.deaths();
  }

  /// Returns the time at which CONNECT was sent.
  long connectedNanos() {
    return connectedNanos;
  }

  /// Opens a new connection. If the client is still connected, the new connection takes over its
  /// session.
  ///
  /// @return the CONNACK, or null if the connection ended before it was accepted
  Packet.@Nullable Connack connect(Connecting options) {
    Endpoint before = endpoint;
    Queue<Packet> fresh = new ConcurrentLinkedQueue<>();
    connectedNanos = System.nanoTime();
    Endpoint now = new Endpoint(id, history, node.address(), version, fresh::add);
    Packet.Connack connack = now.connect(options);
    if (before != null && before.isOpen()) {
      before.cut();
    }
    endpoint = now;
    inbox = fresh;
    return connack;
  }

  /// @return the next received packet, or null if there is none
  @Nullable Packet poll() {
    while (true) {
      Packet packet = inbox.poll();
      if (packet == null || !Endpoint.isEnd(packet) && !(packet instanceof Packet.Disconnect)) {
        return packet;
      }
    }
  }

  void send(Packet packet) {
    Endpoint now = endpoint;
    if (now != null) {
      now.send(packet);
    }
  }

  /// @return the response, or null if the connection ended first
  @Nullable Packet request(Packet packet) {
    Endpoint now = endpoint;
    return now == null ? null : now.request(packet);
  }

  /// Ends the current connection in the given way, and discards unread packets.
  ///
  /// @return whether the server closed the connection after a DISCONNECT
  boolean leave(Leaving leaving) {
    Endpoint now = endpoint;
    endpoint = null;
    inbox = new ConcurrentLinkedQueue<>();
    if (now == null) {
      return false;
    }
    switch (leaving) {
      case GOODBYE -> {
        return now.disconnect();
      }
      case CLOSE -> now.close();
      case CUT -> now.cut();
    }
    return false;
  }

  void violation(String description) {
    history.violation(id + ": " + description);
  }
}
