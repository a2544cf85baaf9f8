package io.relais.node.loader;

import io.relais.node.config.Configuration;
import io.relais.node.config.ListenerConfiguration;
import io.relais.node.config.RuleConfiguration;
import io.relais.spi.InvalidSettings.Violation;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// Finds settings that name a nonexistent listener. A misspelled listener name would let a tenant's
/// clients see all tenants, and would make a deny rule ineffective.
///
/// [Configuration] does not check this itself, because a test node that was restored from a backup
/// with `--isolated` must be able to start without the listeners of the original node.
final class ListenerReferences {
  private ListenerReferences() {}

  static List<Violation> unknownIn(Configuration configuration) {
    List<String> known = namesIn(configuration);
    String choices = "the listeners are " + String.join(", ", known);
    List<Violation> unknown = new ArrayList<>();
    List<RuleConfiguration> rules = configuration.authorization().rules();
    for (int i = 0; i < rules.size(); i++) {
      String name = rules.get(i).listener();
      if (name != null && !known.contains(name)) {
        unknown.add(
            new Violation(
                "authorization.rules." + i + ".listener",
                "is '%s'; %s".formatted(name, choices),
                List.of()));
      }
    }
    configuration
        .tenants()
        .forEach(
            (tenant, settings) -> {
              for (String name : settings.listeners()) {
                if (!known.contains(name)) {
                  unknown.add(
                      new Violation(
                          "tenants." + tenant + ".listeners",
                          "has '%s'; %s".formatted(name, choices),
                          List.of()));
                }
              }
            });
    return unknown;
  }

  /// Whether `tenants-only` must default to true on a test node that was restored with
  /// `--isolated`.
  ///
  /// Such a copy may lack listeners of the original node. A missing listener may have assigned its
  /// clients to a tenant, or refused clients without a tenant. Without `tenants-only`, these
  /// clients could connect to another listener of the copy and see the topics of all tenants.
  ///
  /// @param settings the settings of the copy, with their origins
  static boolean mayLackListenersOfTenants(
      Configuration copy, RecordedTenants recorded, List<Setting> settings) {
    if (copy.tenants().isEmpty() && !recorded.hasMembers()) {
      return false;
    }
    boolean areReplaced =
        settings.stream()
            .filter(setting -> setting.key().startsWith("listeners."))
            .map(Setting::origin)
            .noneMatch(origin -> origin instanceof Origin.InFile || origin instanceof Origin.Api);
    List<String> ofTenants =
        Stream.concat(
                recorded.listeners().stream(),
                copy.tenants().values().stream().flatMap(tenant -> tenant.listeners().stream()))
            .toList();
    return areReplaced || !namesIn(copy).containsAll(ofTenants);
  }

  private static List<String> namesIn(Configuration configuration) {
    return configuration.listeners().stream().map(ListenerConfiguration::name).toList();
  }
}
