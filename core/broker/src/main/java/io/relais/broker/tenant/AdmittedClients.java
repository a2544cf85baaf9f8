package io.relais.broker.tenant;

import io.relais.broker.access.Ban;
import io.relais.broker.access.BanList;
import io.relais.broker.access.Client;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// Remembers the admitted clients that suggest a mistake in the configuration of tenants. It also
/// remembers clients that have left, because a short connection is enough to read retained
/// messages.
///
/// Owner: any thread. Limits: one client per listener, and one each for about [#BANS_MAX] bans.
public final class AdmittedClients {
  private static final int BANS_MAX = 20;

  private final Set<String> listenersWithTenant = ConcurrentHashMap.newKeySet();
  private final Map<String, Client> lastWithoutTenant = new ConcurrentHashMap<>(); // by listener
  private final Map<Ban, Client> missedByBan = new ConcurrentHashMap<>();

  /// @param nowMillis in log time
  void add(Client client, BanList bans, long nowMillis) {
    if (client.mount() == null) {
      lastWithoutTenant.put(client.listener(), client);
      return;
    }
    listenersWithTenant.add(client.listener());
    Ban ban = bans.ofClientId(client.ownId(), nowMillis);
    if (ban != null && missedByBan.size() < BANS_MAX) {
      missedByBan.put(ban, client);
    }
  }

  /// For each listener that has served both kinds of clients, the last client without a tenant.
  public List<Client> withoutTenantOnMixedListeners() {
    return lastWithoutTenant.values().stream()
        .filter(client -> listenersWithTenant.contains(client.listener()))
        .toList();
  }

  /// The bans that would apply to a client if it had no tenant, each with such a client.
  ///
  /// @param nowMillis in log time
  public Map<Ban, Client> missedBy(BanList bans, long nowMillis) {
    missedByBan
        .entrySet()
        .removeIf(
            missed ->
                !missed.getKey().equals(bans.ofClientId(missed.getValue().ownId(), nowMillis))
                    || bans.of(missed.getValue(), nowMillis) != null);
    return Map.copyOf(missedByBan);
  }
}
