package io.relais.broker.tenant;

import org.jspecify.annotations.Nullable;

/// A topic or client ID of the broker, split into its tenant and the name that the clients of that
/// tenant use. Features get it from [Tenancy#splitTopic] and [Tenancy#splitClientId].
///
/// @param tenant null if the name belongs to no tenant. `name` is then the whole name
public record LocalName(@Nullable TenantSettings tenant, String name) {
  /// The mount point of the tenant; empty without a tenant.
  public String mountPoint() {
    return tenant == null ? "" : tenant.mount().prefix();
  }

  /// The broker's name for another topic of the same tenant, such as one that a payload names.
  public String mounted(String localTopic) {
    return tenant == null ? localTopic : tenant.mount().mounted(localTopic);
  }
}
