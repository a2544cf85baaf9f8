package io.relais.broker.tenant;

import org.jspecify.annotations.Nullable;

/// A topic or client ID as the broker stores it, split into its tenant and the name that the
/// tenant's clients use. For example, the topic `acme/a` of the tenant with the prefix `acme/` has
/// the local name `a`. Features get a `LocalName` from [Tenancy#splitTopic] and
/// [Tenancy#splitClientId].
///
/// @param tenant the tenant, or null if the name belongs to no tenant, in which case `name` is the
///   whole name
public record LocalName(@Nullable TenantSettings tenant, String name) {
  /// Returns the tenant's topic prefix, or an empty string if there is no tenant.
  public String mountPoint() {
    return tenant == null ? "" : tenant.mount().prefix();
  }

  /// Adds this tenant's topic prefix to another topic, such as a topic that is named in a payload.
  /// Without a tenant, returns the topic unchanged.
  public String mounted(String localTopic) {
    return tenant == null ? localTopic : tenant.mount().mounted(localTopic);
  }
}
