package io.relais.systemtests.clients;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.ToIntFunction;

/// A TCP forwarder between clients and a broker on the loopback address. When a test cuts the
/// cable, both ends see a reset, and no further connections are accepted.
///
/// Owner: the test's thread; virtual threads copy the bytes. The socket list is guarded by its own
/// monitor.
final class Cable implements AutoCloseable {
  private final ServerSocket listener;
  private final ToIntFunction<Cable> brokerPort;
  private final List<Socket> sockets = new ArrayList<>();
  private final AtomicInteger connections = new AtomicInteger();

  /// @param brokerPort chooses the destination of each new connection
  Cable(ToIntFunction<Cable> brokerPort) {
    this.brokerPort = brokerPort;
    try {
      listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    Thread.ofVirtual().name("cable on port " + port()).start(this::acceptUntilCut);
  }

  int port() {
    return listener.getLocalPort();
  }

  /// Returns the number of connections that this proxy has tried to forward.
  int connections() {
    return connections.get();
  }

  private void acceptUntilCut() {
    try {
      while (true) {
        forward(listener.accept());
      }
    } catch (IOException e) {
      if (!listener.isClosed()) {
        throw new UncheckedIOException(e);
      }
    }
  }

  private void forward(Socket client) throws IOException {
    int port = brokerPort.applyAsInt(this);
    connections.incrementAndGet();
    var broker = new Socket();
    synchronized (sockets) {
      sockets.add(client);
      sockets.add(broker);
    }
    try {
      broker.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
      broker.setTcpNoDelay(true);
      client.setTcpNoDelay(true);
    } catch (IOException e) {
      // close the client's connection, as a load balancer does when the broker is down
      client.close();
      return;
    }
    Thread.ofVirtual().start(() -> carry(client, broker));
    Thread.ofVirtual().start(() -> carry(broker, client));
  }

  private static void carry(Socket from, Socket to) {
    try (InputStream in = from.getInputStream();
        OutputStream out = to.getOutputStream()) {
      in.transferTo(out);
    } catch (IOException e) {
      // One side has closed. Closing the streams closes the other side too.
      return;
    }
  }

  private static void reset(Socket socket) throws IOException {
    try (socket) {
      socket.setSoLinger(true, 0);
    } catch (SocketException e) {
      // The socket may already be closed: resetting one end makes its copying thread close the
      // other end.
    }
  }

  /// Resets all connections, and stops accepting new connections.
  void cut() {
    try {
      listener.close();
      synchronized (sockets) {
        for (Socket socket : sockets) {
          reset(socket);
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() {
    cut();
  }
}
