package io.relais.lab;

import io.relais.protocol.Packet;
import io.relais.protocol.Properties;
import io.relais.protocol.ProtocolVersion;
import io.relais.protocol.ReasonCode;
import io.relais.testkit.Wire;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// An MQTT connection to a node. However the connection ends, the result is an [IOException].
///
/// Owner: the thread of its client.
final class Connection implements AutoCloseable {
  /// The response timeout, after which a client switches to another node.
  static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(5);

  static final int KEEP_ALIVE_SECONDS = 5;

  private static final int CONNECT_TIMEOUT_MILLIS = 1_500;
  private static final Duration PING = Duration.ofSeconds(1);

  private final String node;
  private final ProtocolVersion version;
  private final Socket socket = new Socket();
  private final DataInputStream in;
  private final boolean isSessionPresent;
  private long sentNanos;
  private long receivedNanos = System.nanoTime();

  /// Connects, and waits until the node has accepted the client.
  Connection(int node, Packet.Connect connect) throws IOException {
    this.node = Node.name(node);
    this.version = connect.version();
    try {
      socket.setTcpNoDelay(true);
      // so that closing resets the connection, as if the client had crashed
      socket.setSoLinger(true, 0);
      socket.setSendBufferSize(1 << 20); // so that sending never blocks
      socket.connect(
          new InetSocketAddress(Network.address(node), Cluster.MQTT_PORT), CONNECT_TIMEOUT_MILLIS);
      in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
      send(connect);
      switch (read(RESPONSE_TIMEOUT.toNanos())) {
        case null -> throw new IOException(this.node + " does not answer CONNECT");
        case Packet.Connack(boolean present, ReasonCode reason, Properties _) -> {
          if (reason != ReasonCode.SUCCESS) {
            throw new IOException(this.node + " refuses CONNECT with " + reason);
          }
          isSessionPresent = present;
        }
        case Packet other -> throw unexpected(other);
      }
    } catch (IOException e) {
      socket.close();
      throw e;
    }
  }

  String node() {
    return node;
  }

  boolean isSessionPresent() {
    return isSessionPresent;
  }

  void send(Packet packet) throws IOException {
    socket.getOutputStream().write(Wire.encode(packet, version));
    sentNanos = System.nanoTime();
  }

  void subscribe(int qos, List<String> filters) throws IOException {
    send(
        new Packet.Subscribe(
            1,
            Properties.NONE,
            filters.stream()
                .map(filter -> new Packet.Subscription(filter, qos, false, false, 0))
                .toList()));
  }

  /// Returns the next packet, and sends pings while it waits.
  ///
  /// @param untilNanos the deadline as a [System#nanoTime] value
  /// @return the packet, or null if none arrived before the deadline
  @Nullable Packet receive(long untilNanos) throws IOException {
    while (true) {
      long now = System.nanoTime();
      if (now - receivedNanos > RESPONSE_TIMEOUT.toNanos()) {
        throw new IOException(node + " is silent");
      }
      if (now - sentNanos > PING.toNanos()) {
        send(new Packet.Pingreq());
      }
      Packet packet = read(Math.min(untilNanos - now, PING.toNanos()));
      if (packet instanceof Packet.Disconnect disconnect) {
        throw new IOException(node + " disconnects with " + disconnect.reason());
      }
      if (packet != null && !(packet instanceof Packet.Pingresp)) {
        return packet;
      }
      if (System.nanoTime() >= untilNanos) {
        return null;
      }
    }
  }

  /// Returns the next packet, or null on timeout. Unlike [#receive], this sends no pings.
  @Nullable Packet read(long withinNanos) throws IOException {
    int first;
    try {
      socket.setSoTimeout((int) Math.max(1, withinNanos / 1_000_000));
      first = in.read();
    } catch (SocketTimeoutException _) {
      return null;
    }
    if (first < 0) {
      throw new EOFException(node + " has closed the connection");
    }
    socket.setSoTimeout((int) RESPONSE_TIMEOUT.toMillis());
    try {
      Packet packet = Wire.read(first, in, version);
      receivedNanos = System.nanoTime();
      return packet;
    } catch (RuntimeException | AssertionError e) {
      throw new GarbledException("a malformed packet from " + node + ": " + e);
    }
  }

  GarbledException unexpected(Packet packet) {
    return new GarbledException("an unexpected " + packet + " from " + node);
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
