package io.relais.testkit;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/// A range of ports that no other test JVM uses. A JVM claims a range by listening on its first
/// port until the JVM exits.
///
/// Owner: any thread.
final class PortRange {
  private static final int FIRST_PORT = 20_000;
  private static final int RANGES = 10;

  /// The number of ports that a range hands out, in blocks of 100. The 100 ports after each block
  /// are reserved too, so a caller may also use `port + 100`.
  private static final int PORTS = 600;

  static final PortRange OWN = claim();

  private final ServerSocket claim;
  private final AtomicInteger next = new AtomicInteger();

  private PortRange(ServerSocket claim) {
    this.claim = claim;
  }

  private static PortRange claim() {
    for (int range = 0; range < RANGES; range++) {
      ServerSocket claim = listen(FIRST_PORT + range * 2 * PORTS);
      if (claim != null) {
        return new PortRange(claim);
      }
    }
    throw new IllegalStateException("More than " + RANGES + " JVMs run tests on this machine");
  }

  int next() {
    for (int tried = 0; tried < PORTS; tried++) {
      int index = next.getAndIncrement() % PORTS;
      int port = claim.getLocalPort() + index / 100 * 200 + index % 100;
      if (isFree(port) && isFree(port + 100)) {
        return port;
      }
    }
    throw new IllegalStateException("No port from " + claim.getLocalPort() + " on is free");
  }

  private static boolean isFree(int port) {
    try (ServerSocket socket = listen(port)) {
      return socket != null;
    } catch (IOException e) {
      throw new IllegalStateException("Port " + port + " cannot be closed", e);
    }
  }

  /// @return null if the port is in use
  private static @Nullable ServerSocket listen(int port) {
    try {
      return new ServerSocket(port, 1, InetAddress.getLoopbackAddress());
    } catch (IOException inUse) {
      return null;
    }
  }
}
