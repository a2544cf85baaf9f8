package io.relais.server.config;

import io.relais.spi.InvalidSettings.Violation;
import java.util.ArrayList;
import java.util.List;

/// Finds the settings that name a listener that does not exist. A misspelled listener would let the
/// clients of a tenant see all tenants, and make a rule deny nothing.
///
/// [Configuration] does not check this itself, because an isolated copy of a backup must start
/// without the listeners of the original node.
final class ListenerReferences {
  private ListenerReferences() {}

  static List<Violation> unknownIn(Configuration configuration) {
    List<String> known =
        configuration.listeners().stream().map(ListenerConfiguration::name).toList();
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
}
