package io.relais.broker.tenant;

import io.relais.broker.access.Ban;
import io.relais.broker.access.BanList;
import io.relais.broker.access.Client;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// Remembers admitted clients that indicate a mistake in the tenant configuration: a client without
/// a tenant on a listener that also serves tenants, or a client that escapes a ban because the ban
/// omits its tenant prefix. Clients are remembered even after they disconnect, because a short
/// connection is enough to read retained messages.
///
/// Owner: any thread. Limits: one client per listener, and one client per ban for about [#BANS_MAX]
/// bans.
public final class AdmittedClients {
  private static final int BANS_MAX = 20;

  private final Set<String> listenersWithTenant = ConcurrentHashMap.newKeySet();
  // keyed by listener
  private final Map<String, Client> lastWithoutTenant = new ConcurrentHashMap<>();
  private final Map<Ban, Client> missedByBan = new ConcurrentHashMap<>();

  /// @param nowMillis the current time on the store's clock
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

  /// For each listener that has served clients both with and without a tenant, returns the last
  /// client without a tenant.
  public List<Client> withoutTenantOnMixedListeners() {
    return lastWithoutTenant.values().stream()
        .filter(client -> listenersWithTenant.contains(client.listener()))
        .toList();
  }

  /// Returns the bans that have no effect on a tenant's client because they name its client ID
  /// without the tenant prefix. Each ban is mapped to one such client.
  ///
  /// @param nowMillis the current time on the store's clock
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
