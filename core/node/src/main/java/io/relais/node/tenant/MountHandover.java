package io.relais.node.tenant;

import io.relais.broker.tenant.TenantSettings;
import io.relais.protocol.Mount;
import io.relais.runtime.problem.ApiException;
import java.util.Collections;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Refuses a change that would give the stored data of one customer to another. Data belongs to a
/// tenant's topic prefix (mount point), so a tenant that takes over the prefix of another also gets
/// its data.
public final class MountHandover {
  private MountHandover() {}

  /// Checks the tenants of a new configuration. A renamed tenant counts as the same customer if it
  /// keeps at least one of its users, groups or listeners.
  ///
  /// @param withData the current tenants that have sessions, queues or stored messages
  /// @throws ApiException for the first tenant that would get the data of another customer
  public static void check(List<TenantSettings> withData, List<TenantSettings> next) {
    NavigableMap<String, TenantSettings> owners = byPrefix(withData);
    NavigableMap<String, TenantSettings> heirs = byPrefix(next);
    // Check in both directions, because a tenant's new topic prefix can lie within an old prefix,
    // or contain it.
    owners.forEach((prefix, owner) -> checkPair(owner, Mount.find(heirs, prefix)));
    heirs.forEach((prefix, heir) -> checkPair(Mount.find(owners, prefix), heir));
  }

  private static NavigableMap<String, TenantSettings> byPrefix(List<TenantSettings> tenants) {
    NavigableMap<String, TenantSettings> byPrefix = new TreeMap<>();
    tenants.forEach(tenant -> byPrefix.put(tenant.mount().prefix(), tenant));
    return byPrefix;
  }

  private static void checkPair(@Nullable TenantSettings owner, @Nullable TenantSettings heir) {
    if (owner != null && heir != null && !isSameCustomer(owner, heir)) {
      throw ApiException.invalid(
          "tenants." + heir.name(),
          ("would get the sessions and messages of the tenant %s, because its mount point is %s."
                  + " Choose another mount-point, or delete that data first")
              .formatted(owner.name(), heir.mount().prefix()));
    }
  }

  static boolean isSameCustomer(TenantSettings before, TenantSettings after) {
    return before.name().equals(after.name())
        || !Collections.disjoint(Set.copyOf(before.users()), after.users())
        || !Collections.disjoint(before.groups(), after.groups())
        || !Collections.disjoint(before.listeners(), after.listeners());
  }
}
