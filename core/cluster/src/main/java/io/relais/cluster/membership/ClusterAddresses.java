package io.relais.cluster.membership;

import io.relais.cluster.peer.Roster;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Tracks the addresses of the members. The cluster's stored member list ([Roster]) keeps the old
/// address of a node that has moved, until that node has reached a majority and stored its new
/// address. In the meantime, this class uses the address at which the node responds.
///
/// Owner: guarded by this object's lock. Any thread may call [#all].
public final class ClusterAddresses {
  private static final Logger LOG = LoggerFactory.getLogger(ClusterAddresses.class);

  private final ClusterSettings settings;
  private final Map<String, InetSocketAddress> found = new HashMap<>(); // keyed by member name
  private Roster roster;
  private Consumer<Map<String, InetSocketAddress>> listener = unused -> {};
  private volatile Map<String, InetSocketAddress> all = Map.of();

  public ClusterAddresses(ClusterSettings settings, Roster first) {
    this.settings = settings;
    this.roster = first;
    publish();
  }

  public Map<String, InetSocketAddress> all() {
    return all;
  }

  /// Sets the listener that receives the addresses now, and after each change.
  public synchronized void setListener(Consumer<Map<String, InetSocketAddress>> next) {
    listener = next;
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
    listener.accept(all);
  }
}
