package io.relais.node.settings;

import io.relais.broker.tenant.Tenancy;
import io.relais.broker.tenant.TenantSettings;
import io.relais.node.config.Configuration;
import io.relais.node.config.ListenerConfiguration;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/// Translates the `tenants` section into the settings of the broker.
public final class TenancySettings {
  private TenancySettings() {}

  /// Whether clients get the same tenants in both configurations.
  public static boolean areSame(Configuration configuration, Configuration other) {
    return of(configuration, false, Tenancy.RecordedMembers.NONE)
        .equals(of(other, false, Tenancy.RecordedMembers.NONE));
  }

  public static Tenancy.Settings of(
      Configuration configuration, boolean evicts, Tenancy.RecordedMembers recorded) {
    return new Tenancy.Settings(
        tenants(configuration, evicts),
        listeners(configuration, ListenerConfiguration::tenantsOnly),
        listeners(configuration, ListenerConfiguration::useUsernameAsClientId),
        recorded);
  }

  public static List<TenantSettings> tenants(Configuration configuration, boolean evicts) {
    return configuration.tenants().entrySet().stream()
        .map(entry -> entry.getValue().settings(entry.getKey(), evicts))
        .toList();
  }

  private static Set<String> listeners(
      Configuration configuration, Predicate<ListenerConfiguration> which) {
    return configuration.listeners().stream()
        .filter(which)
        .map(ListenerConfiguration::name)
        .collect(Collectors.toSet());
  }
}
