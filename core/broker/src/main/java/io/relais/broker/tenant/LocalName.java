package io.relais.broker.tenant;

import org.jspecify.annotations.Nullable;

/// A broker-wide topic or client ID, split into its tenant and the name that the tenant's clients
/// use. Features get a `LocalName` from [Tenancy#splitTopic] and [Tenancy#splitClientId].
///
/// @param tenant the tenant, or null if the name belongs to no tenant, in which case `name` is the
///   whole name
public record LocalName(@Nullable TenantSettings tenant, String name) {
  /// Returns the tenant's mount point, or an empty string if there is no tenant.
  public String mountPoint() {
    return tenant == null ? "" : tenant.mount().prefix();
  }

  /// Returns the broker-wide name of another topic of the same tenant, such as a topic that is
  /// named in a payload.
  public String mounted(String localTopic) {
    return tenant == null ? localTopic : tenant.mount().mounted(localTopic);
  }
}
