package io.relais.lab.simulation;

import io.relais.cluster.peer.HostResolver;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// The name server of all nodes. During an outage, lookups either fail or hang until the outage
/// ends.
///
/// Owner: the simulation's thread.
final class SimulatedDns implements HostResolver.Dns {
  private static final InetAddress ADDRESS = InetAddress.ofLiteral("192.0.2.1");

  private final List<CompletableFuture<InetAddress>> hanging = new ArrayList<>();
  private int outages;
  private boolean hangs;

  @Override
  public CompletableFuture<InetAddress> lookUp(String host) {
    if (outages == 0) {
      // all nodes share this address, and differ only by port
      return CompletableFuture.completedFuture(ADDRESS);
    }
    if (!hangs) {
      return CompletableFuture.failedFuture(new UnknownHostException(host));
    }
    hanging.add(new CompletableFuture<>());
    return hanging.getLast();
  }

  /// @return an action that ends the outage
  Runnable fail(boolean byHanging) {
    outages++;
    hangs = byHanging;
    return () -> {
      outages--;
      hanging.forEach(lookup -> lookup.completeExceptionally(new UnknownHostException()));
      hanging.clear();
    };
  }
}
