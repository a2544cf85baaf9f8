package io.relais.systemtests.cluster;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/// Forwards one loopback port to another, simulating a network that can be slow or discard all
/// data.
///
/// Owner: any thread.
final class Cable implements AutoCloseable {
  final AtomicLong carried = new AtomicLong();
  volatile long bytesPerSecond = Long.MAX_VALUE; // per connection
  volatile boolean isBlocked;

  private final ServerSocket server;
  private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();

  Cable(int from, int to) {
    try {
      server = new ServerSocket(from, 100, InetAddress.getLoopbackAddress());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    Thread.ofVirtual().start(() -> accept(to));
  }

  private void accept(int to) {
    while (!server.isClosed()) {
      try {
        Socket client = server.accept();
        var target = new Socket();
        sockets.addAll(Set.of(client, target));
        try {
          target.connect(new InetSocketAddress(server.getInetAddress(), to));
        } catch (IOException e) {
          client.close();
          throw e;
        }
        Thread.ofVirtual().start(() -> copy(client, target));
        Thread.ofVirtual().start(() -> copy(target, client));
      } catch (IOException e) {
        System.out.println("The cable to " + to + " has no connection: " + e);
      }
    }
  }

  private void copy(Socket from, Socket to) {
    byte[] bytes = new byte[64 * 1024];
    try (from;
        to) {
      to.setTcpNoDelay(true);
      for (int count; (count = from.getInputStream().read(bytes)) >= 0; ) {
        LockSupport.parkNanos(Duration.ofSeconds(count).toNanos() / bytesPerSecond);
        if (!isBlocked) {
          to.getOutputStream().write(bytes, 0, count);
          carried.addAndGet(count);
        }
      }
    } catch (IOException e) {
      System.out.println("A connection of the cable has ended: " + e);
    }
  }

  @Override
  public void close() throws IOException {
    server.close();
    for (Socket socket : sockets) {
      socket.close();
    }
  }
}
