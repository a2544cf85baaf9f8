package io.relais.broker.rate;

import io.relais.broker.access.Client;
import io.relais.storage.table.ByteReader;
import io.relais.storage.table.ByteWriter;
import org.jspecify.annotations.Nullable;

/// Limits how fast clients may connect, publish and subscribe: each client alone, and all clients
/// of a user, an address or a listener together. In a cluster, the limits of users and addresses
/// apply to all nodes together: each node tells the others what was used.
///
/// Owner: any loop. Limits: those of [Allowances].
public final class Rates {
  private static final int AWAY_MAX = 100_000; // names without a connection

  private final boolean on;
  private final Allowances clients;
  private final Allowances users;
  private final Allowances addresses;
  private final Allowances listeners;

  /// @param connectionsMax of all listeners together
  /// @param clustered whether there are other nodes
  public Rates(RateSettings settings, int loops, int connectionsMax, boolean clustered) {
    this.on = !settings.isOff();
    long names = (long) connectionsMax + AWAY_MAX;
    this.clients = new Allowances(settings.client(), 0, names, false);
    this.users = new Allowances(settings.user(), loops, names, clustered);
    this.addresses = new Allowances(settings.address(), loops, names, clustered);
    this.listeners = new Allowances(settings.listener(), loops, names, false);
  }

  /// Counts a connection before the login. It checks the address first, so that one address cannot
  /// use up the limit of the listener.
  ///
  /// @return whose limit is exceeded, or null
  public @Nullable String exceededBeforeLogin(Client asking, long nowMillis) {
    if (!on) {
      return null;
    }
    if (!addresses.mayConnect(network(asking), nowMillis)) {
      return "address";
    }
    return listeners.mayConnect(asking.listener(), nowMillis) ? null : "listener";
  }

  /// Counts a connection after the login. Only now the client is known, so nobody can use up the
  /// limits of another client.
  ///
  /// @return whose limit is exceeded, or null
  public @Nullable String exceededAfterLogin(Client admitted, long nowMillis) {
    if (!on) {
      return null;
    }
    if (!clients.mayConnect(admitted.clientId(), nowMillis)) {
      return "client";
    }
    return users.mayConnect(admitted.username(), nowMillis) ? null : "user";
  }

  /// The throttle of a connection. Release it when the connection closes.
  ///
  /// @return null if there are no limits
  public @Nullable Throttle throttle(Client client, int loop, long nowMillis) {
    if (!on) {
      return null;
    }
    var made = new Throttle(loop);
    made.add(clients, client.clientId(), nowMillis);
    made.add(users, client.username(), nowMillis);
    made.add(addresses, network(client), nowMillis);
    made.add(listeners, client.listener(), nowMillis);
    return made.isEmpty() ? null : made;
  }

  /// Writes what was used since the last call, for the other nodes. One thread calls this.
  ///
  /// @return whether anything was used
  public boolean writeUse(ByteWriter to) {
    boolean byUsers = users.writeUse(to);
    return addresses.writeUse(to) || byUsers;
  }

  /// Counts what [#writeUse] has written on another node. Any thread.
  public void readUse(ByteReader from, long nowMillis) {
    users.readUse(from, nowMillis);
    addresses.readUse(from, nowMillis);
  }

  /// @return null if the address does not belong to a network
  private static @Nullable String network(Client client) {
    String network = client.network();
    return network.isEmpty() ? null : network;
  }
}
