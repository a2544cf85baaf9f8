package io.relais.cluster.membership;

import io.relais.cluster.peer.Roster;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Where the members are. The roster has the old address of a node that has moved, until that node
/// has reached a majority and stored the new one. Meanwhile, the address where it answers counts.
///
/// Owner: its monitor. Any thread may call [#all].
public final class ClusterAddresses {
  private static final Logger LOG = LoggerFactory.getLogger(ClusterAddresses.class);

  private final ClusterSettings settings;
  private final Map<String, InetSocketAddress> found = new HashMap<>(); // by member
  private Roster roster;
  private Consumer<Map<String, InetSocketAddress>> follower = unused -> {};
  private volatile Map<String, InetSocketAddress> all = Map.of();

  public ClusterAddresses(ClusterSettings settings, Roster first) {
    this.settings = settings;
    this.roster = first;
    publish();
  }

  public Map<String, InetSocketAddress> all() {
    return all;
  }

  /// Passes on each change.
  public synchronized void followBy(Consumer<Map<String, InetSocketAddress>> next) {
    follower = next;
    publish();
  }

  public synchronized void onRoster(Roster next) {
    found
        .keySet()
        .removeIf(member -> !Objects.equals(roster.seats().get(member), next.seats().get(member)));
    roster = next;
    publish();
  }

  public synchronized void onFound(String member, InetSocketAddress at) {
    LOG.info("{} has moved to {}", member, Roster.written(at));
    found.put(member, at);
    publish();
  }

  private void publish() {
    Map<String, InetSocketAddress> now = roster.addresses();
    now.replaceAll(found::getOrDefault);
    now.replace(settings.node(), settings.address());
    all = Map.copyOf(now);
    follower.accept(all);
  }
}
