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

/// A TCP forwarder between clients and a broker on the loopback address. A test can cut it: both
/// ends then see a reset, and it accepts no further connections.
///
/// Owner: the test's thread; virtual threads carry the bytes. The list of sockets is guarded by
/// itself.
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

  /// How many connections it has tried to forward.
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
      client.close(); // That is how a load balancer reports a broker that is down.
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
      // One side has ended, and closing the streams passes that on to the other.
      return;
    }
  }

  private static void reset(Socket socket) throws IOException {
    try (socket) {
      socket.setSoLinger(true, 0);
    } catch (SocketException e) {
      // Resetting one end makes its carrier close the other, which can happen at any moment.
    }
  }

  /// Resets all connections, and takes no new ones.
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
