package io.relais.plugins.raft;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.concurrent.atomic.AtomicInteger;

/// Allocates test ports below the system's ephemeral range, so that no other socket takes the port
/// of a stopped node.
public final class TestPorts {
  private static final AtomicInteger NEXT =
      new AtomicInteger(12_000 + (int) (ProcessHandle.current().pid() % 15) * 200);

  private TestPorts() {}

  public static InetSocketAddress free() {
    var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), NEXT.getAndIncrement());
    try (var _ = new ServerSocket(address.getPort(), 1, address.getAddress())) {
      return address;
    } catch (IOException inUse) {
      return free();
    }
  }
}
