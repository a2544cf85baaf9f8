package io.relais.broker.tenant;

import io.relais.broker.access.Ban;
import io.relais.broker.access.BanList;
import io.relais.broker.access.Client;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/// Remembers admitted clients that escape a ban because the ban omits their tenant prefix. Clients
/// are remembered even after they disconnect, because a short connection is enough to read retained
/// messages.
///
/// Owner: any thread. Limits: one client per ban for about [#BANS_MAX] bans.
public final class AdmittedClients {
  private static final int BANS_MAX = 20;

  private final Map<Ban, Client> missedByBan = new ConcurrentHashMap<>();

  /// @param nowMillis the current time on the store's clock
  void add(Client client, BanList bans, long nowMillis) {
    if (client.mount() == null) {
      return;
    }
    Ban ban = bans.ofClientId(client.ownId(), nowMillis);
    if (ban != null && missedByBan.size() < BANS_MAX) {
      missedByBan.put(ban, client);
    }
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
