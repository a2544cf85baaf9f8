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

/// Forwards one loopback port to another, simulating a network that can be slow, be cut, or discard
/// all data.
///
/// Owner: any thread.
public final class Cable implements AutoCloseable {
  public final AtomicLong carried = new AtomicLong();
  public volatile long bytesPerSecond = Long.MAX_VALUE; // per connection
  public volatile Duration replyDelay = Duration.ZERO; // for each read from the target
  volatile boolean isBlocked;

  private final ServerSocket server;
  private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();
  private volatile boolean isCut;

  public Cable(int from, int to) {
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
        if (isCut) {
          client.close();
          target.close();
          continue;
        }
        try {
          target.connect(new InetSocketAddress(server.getInetAddress(), to));
        } catch (IOException e) {
          client.close();
          throw e;
        }
        Thread.ofVirtual().start(() -> copy(client, target, false));
        Thread.ofVirtual().start(() -> copy(target, client, true));
      } catch (IOException e) {
        System.out.println("The cable to " + to + " has no connection: " + e);
      }
    }
  }

  private void copy(Socket from, Socket to, boolean isReply) {
    byte[] bytes = new byte[64 * 1024];
    try (from;
        to) {
      to.setTcpNoDelay(true);
      for (int count; (count = from.getInputStream().read(bytes)) >= 0; ) {
        LockSupport.parkNanos(Duration.ofSeconds(count).toNanos() / bytesPerSecond);
        if (isReply) {
          delayReply();
        }
        if (!isBlocked) {
          to.getOutputStream().write(bytes, 0, count);
          carried.addAndGet(count);
        }
      }
    } catch (IOException e) {
      System.out.println("A connection of the cable has ended: " + e);
    }
  }

  /// Waits in short steps, so that a shorter delay also applies to the replies that are waiting.
  private void delayReply() {
    long startNanos = System.nanoTime();
    while (System.nanoTime() - startNanos < replyDelay.toNanos() && !server.isClosed()) {
      LockSupport.parkNanos(Duration.ofMillis(10).toNanos());
    }
  }

  /// Closes all connections, and each new one until [#reconnect].
  public void cut() throws IOException {
    isCut = true;
    closeConnections();
  }

  public void reconnect() {
    isCut = false;
  }

  /// Ends all faults.
  public void repair() {
    bytesPerSecond = Long.MAX_VALUE;
    replyDelay = Duration.ZERO;
    isBlocked = false;
    reconnect();
  }

  @Override
  public void close() throws IOException {
    server.close();
    closeConnections();
  }

  private void closeConnections() throws IOException {
    for (Socket socket : sockets) {
      socket.close();
    }
  }
}
