package io.relais.broker.rate;

import io.relais.broker.access.Client;
import io.relais.broker.settings.RateConfiguration;
import io.relais.broker.settings.RatesConfiguration;
import io.relais.protocol.Mount;
import io.relais.storage.table.ByteReader;
import io.relais.storage.table.ByteWriter;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Limits how fast clients may connect, publish and subscribe. There are limits for each client,
/// and shared limits for all clients of a user, an address or a listener. In a cluster, the limits
/// of users and addresses apply to all nodes together, so each node reports its usage to the other
/// nodes.
///
/// Owner: any loop. Limits: see [Allowances].
public final class Rates {
  // how many client IDs, user names or addresses can be tracked in addition to one per connection
  private static final int OFFLINE_NAMES_MAX = 100_000;

  /// The name that is reported when a tenant's rate limit is exceeded. Other limits are reported by
  /// the name of their setting under `limits.rates`, such as `client`.
  public static final String TENANT = "tenant";

  private final int loops;
  private final boolean clustered;
  private volatile Map<Mount, Allowances> tenants = Map.of();
  private final boolean on;
  private final Allowances clients;
  private final Allowances users;
  private final Allowances addresses;
  private final Allowances listeners;

  /// @param connectionsMax the total connection limit of all listeners
  /// @param clustered whether there are other nodes
  public Rates(RatesConfiguration settings, int loops, int connectionsMax, boolean clustered) {
    this.loops = loops;
    this.clustered = clustered;
    this.on = !settings.isOff();
    long names = (long) connectionsMax + OFFLINE_NAMES_MAX;
    this.clients = new Allowances(settings.client(), 0, names, false);
    this.users = new Allowances(settings.user(), loops, names, clustered);
    this.addresses = new Allowances(settings.address(), loops, names, clustered);
    this.listeners = new Allowances(settings.listener(), loops, names, false);
  }

  /// Replaces the tenants' limits. A connection gets the new limits the next time that it calls
  /// [#throttle].
  public void setTenants(Map<Mount, RateConfiguration> limits) {
    Map<Mount, Allowances> next = new HashMap<>();
    limits.forEach(
        (mount, tenantLimits) -> {
          if (!tenantLimits.isOff()) {
            next.put(mount, new Allowances(tenantLimits, loops, 1, clustered));
          }
        });
    tenants = next;
  }

  public boolean hasLimits() {
    return on || !tenants.isEmpty();
  }

  private @Nullable Allowances ofTenant(Client client) {
    return client.mount() == null ? null : tenants.get(client.mount());
  }

  /// Counts a connection attempt before the login. The address is checked first, so that one
  /// address cannot use up the limit of the listener.
  ///
  /// @return the scope of the exceeded limit (`address` or `listener`), or null if no limit is
  ///   exceeded
  public @Nullable String exceededBeforeLogin(Client client, long nowMillis) {
    if (!on) {
      return null;
    }
    if (!addresses.mayConnect(network(client), nowMillis)) {
      return "address";
    }
    // A website must not be able to use up the listener's rate for other clients.
    String listener =
        client.foreignOrigin() ? "web pages on " + client.listener() : client.listener();
    return listeners.mayConnect(listener, nowMillis) ? null : "listener";
  }

  /// Counts a connection attempt after the login. These limits are checked only once the client's
  /// identity is known, so that nobody can use up the limits of another client. The tenant is
  /// checked last, so that a refused client cannot use up the limit of its tenant.
  ///
  /// @return the scope of the exceeded limit (`tenant`, `client` or `user`), or null if no limit is
  ///   exceeded
  public @Nullable String exceededAfterLogin(Client admitted, long nowMillis) {
    if (!clients.mayConnect(admitted.clientId(), nowMillis)) {
      return "client";
    }
    if (!users.mayConnect(admitted.username(), nowMillis)) {
      return "user";
    }
    Allowances tenant = ofTenant(admitted);
    return tenant == null || tenant.mayConnect(TENANT, nowMillis) ? null : TENANT;
  }

  /// Creates the throttle for a connection. The caller must release it when the connection closes.
  ///
  /// @return null if there are no limits
  public @Nullable Throttle throttle(Client client, int loop, long nowMillis) {
    Allowances tenant = ofTenant(client);
    if (!on && tenant == null) {
      return null;
    }
    var throttle = new Throttle(loop);
    if (tenant != null) {
      throttle.add(tenant, TENANT, nowMillis);
    }
    throttle.add(clients, client.clientId(), nowMillis);
    throttle.add(users, client.username(), nowMillis);
    throttle.add(addresses, network(client), nowMillis);
    throttle.add(listeners, client.listener(), nowMillis);
    return throttle.isEmpty() ? null : throttle;
  }

  /// Writes how many tokens this node has consumed since the last call, to be sent to the other
  /// nodes. Only one thread may call this method.
  ///
  /// @return whether any tokens were consumed
  public boolean writeUse(ByteWriter to) {
    boolean byUsers = users.writeUse(to);
    boolean isUsed = addresses.writeUse(to) || byUsers;
    for (Map.Entry<Mount, Allowances> tenant : tenants.entrySet()) {
      if (tenant.getValue().hasUse()) {
        var use = new ByteWriter(64);
        isUsed |= tenant.getValue().writeUse(use);
        to.sized(tenant.getKey().prefix()).sized(use.copy());
      }
    }
    return isUsed;
  }

  /// Charges the usage that [#writeUse] has written on another node. May be called from any thread.
  public void readUse(ByteReader from, long nowMillis) {
    users.readUse(from, nowMillis);
    addresses.readUse(from, nowMillis);
    while (!from.isAtEnd()) {
      Allowances tenant = tenants.get(new Mount(from.string()));
      var use = new ByteReader(from.sized());
      if (tenant != null) {
        tenant.readUse(use, nowMillis);
      }
    }
  }

  /// Returns the key for per-address limits: the client's IPv4 address, or the first 64 bits of its
  /// IPv6 address.
  ///
  /// @return null if the client has no IP address
  private static @Nullable String network(Client client) {
    String network = client.network();
    return network.isEmpty() ? null : network;
  }
}
