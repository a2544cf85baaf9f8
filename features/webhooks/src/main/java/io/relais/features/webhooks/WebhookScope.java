package io.relais.features.webhooks;

import io.relais.protocol.Mount;
import io.relais.server.config.TenantConfiguration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The part of the broker that a webhook sees. The webhook of a tenant sees the same events and
/// names as a client of that tenant.
///
/// @param tenant null: the whole broker
/// @param mount of the tenant; null if there is no tenant, or if it does not exist
public record WebhookScope(@Nullable String tenant, @Nullable Mount mount) {
  public static final WebhookScope WHOLE_BROKER = new WebhookScope(null, null);

  static WebhookScope of(@Nullable String tenant, Map<String, TenantConfiguration> tenants) {
    if (tenant == null) {
      return WHOLE_BROKER;
    }
    TenantConfiguration found = tenants.get(tenant);
    return new WebhookScope(tenant, found == null ? null : found.settings(tenant).mount());
  }

  /// Why the webhook sees nothing, or null.
  @Nullable String problem() {
    return tenant != null && mount == null
        ? "The tenant '%s' does not exist, so the webhook sends nothing. Correct its tenant setting, or add the tenant"
            .formatted(tenant)
        : null;
  }

  /// The broker's names for the filters of the webhook.
  List<String> brokerFilters(List<String> filters) {
    if (tenant == null) {
      return filters;
    }
    return mount == null ? List.of() : filters.stream().map(mount::mounted).toList();
  }

  /// The filter `acme/#` also matches `acme` and `acme/$x`, which are outside the tenant.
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
