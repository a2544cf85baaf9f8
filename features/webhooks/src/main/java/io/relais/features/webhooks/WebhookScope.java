package io.relais.features.webhooks;

import io.relais.node.config.TenantConfiguration;
import io.relais.protocol.Mount;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The part of the broker that a webhook sees. A tenant's webhook sees the same events, topics and
/// client IDs as a client of that tenant.
///
/// @param tenant the tenant's name, or null for the whole broker
/// @param mount the tenant's prefix for topics and client IDs, or null if no tenant is set or the
///   tenant does not exist
public record WebhookScope(@Nullable String tenant, @Nullable Mount mount) {
  public static final WebhookScope WHOLE_BROKER = new WebhookScope(null, null);

  static WebhookScope of(@Nullable String tenant, Map<String, TenantConfiguration> tenants) {
    if (tenant == null) {
      return WHOLE_BROKER;
    }
    TenantConfiguration found = tenants.get(tenant);
    return new WebhookScope(tenant, found == null ? null : found.settings(tenant).mount());
  }

  /// Returns why the webhook sees nothing, or null if the scope is valid.
  @Nullable String problem() {
    return tenant != null && mount == null
        ? "The tenant '%s' does not exist, so the webhook sends nothing. Correct its tenant setting, or add the tenant"
            .formatted(tenant)
        : null;
  }

  /// Translates the webhook's filters into the broker's topic namespace.
  List<String> brokerFilters(List<String> filters) {
    if (tenant == null) {
      return filters;
    }
    return mount == null ? List.of() : filters.stream().map(mount::mounted).toList();
  }

  /// Whether a topic is in this scope. The check is needed because the filter `acme/#` also matches
  /// `acme` and `acme/$x`, which are outside the tenant.
  boolean contains(String topic) {
    return tenant == null || (mount != null && mount.contains(topic));
  }

  String localTopic(String topic) {
    return mount == null ? topic : mount.unmounted(topic);
  }

  /// @return null for a publisher outside the tenant, whose ID the tenant must not learn
  @Nullable String localClientId(@Nullable String clientId) {
    if (mount == null || clientId == null) {
      return clientId;
    }
    return clientId.startsWith(mount.mountedId("")) ? mount.unmountedId(clientId) : null;
  }
}
