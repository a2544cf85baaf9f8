package io.relais.node.tenant;

import static java.util.stream.Collectors.toMap;
import static java.util.stream.Collectors.toSet;

import io.relais.broker.access.Rule;
import io.relais.server.config.Configuration;
import io.relais.server.config.ListenerConfiguration;
import io.relais.server.config.Loaded;
import io.relais.server.config.Origin;
import io.relais.server.config.RuleConfiguration;
import io.relais.server.config.Setting;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/// Keeps a missing listener from giving its clients more access. An isolated copy of a backup
/// usually has other listeners than the original node, and cannot know which listener a client used
/// there. So the listeners of the copy get the restrictions of all missing listeners.
public final class MissingListeners {
  private MissingListeners() {}

  /// The access rules for an isolated copy: a deny rule of a missing listener applies to all
  /// listeners. Nothing changes if every listener has rules of its own, because those listeners are
  /// not substitutes.
  ///
  /// @param configuration of the copy
  public static List<Rule> restrict(List<Rule> rules, Configuration configuration) {
    Set<String> listeners = namesIn(configuration);
    if (listeners.stream()
        .allMatch(name -> rules.stream().anyMatch(rule -> name.equals(rule.listener())))) {
      return rules;
    }
    return rules.stream()
        .map(
            rule ->
                rule.effect() == Rule.Effect.DENY && namesMissing(rule, listeners)
                    ? onAllListeners(rule)
                    : rule)
        .toList();
  }

  private static Set<String> namesIn(Configuration configuration) {
    return configuration.listeners().stream().map(ListenerConfiguration::name).collect(toSet());
  }

  private static boolean namesMissing(Rule rule, Set<String> listeners) {
    return rule.listener() != null && !listeners.contains(rule.listener());
  }

  private static Rule onAllListeners(Rule rule) {
    return new Rule(
        rule.effect(),
        rule.action(),
        rule.filter(),
        rule.username(),
        rule.clientId(),
        rule.address(),
        rule.certificateName(),
        rule.group(),
        rule.qosMax(),
        rule.retain());
  }

  /// The listeners of an isolated copy that must refuse clients without a tenant, although they do
  /// not set `tenants-only`. On the original node, such a client may have got its tenant from its
  /// listener, or may have been refused by that listener.
  public static Set<String> tenantsOnly(Loaded copy, TenantMembers members) {
    Configuration configuration = copy.configuration();
    if (configuration.tenants().isEmpty() && members.isEmpty()) {
      return Set.of();
    }
    Origin origin = originOf(copy, "listeners.0.bind");
    boolean areReplaced = origin instanceof Origin.Option || origin instanceof Origin.Standard;
    List<String> ofTenants =
        Stream.concat(
                members.listeners().stream(),
                configuration.tenants().values().stream()
                    .flatMap(tenant -> tenant.listeners().stream()))
            .toList();
    if (!areReplaced && namesIn(configuration).containsAll(ofTenants)) {
      return Set.of();
    }
    Set<String> names = new TreeSet<>();
    for (int i = 0; i < configuration.listeners().size(); i++) {
      if (originOf(copy, "listeners." + i + ".tenants-only") instanceof Origin.Standard) {
        names.add(configuration.listeners().get(i).name());
      }
    }
    return names;
  }

  /// Whether a running copy must refuse a change. Its restrictions follow from the listeners that
  /// it started with, so they would not cover other listeners, or further missing ones.
  ///
  /// @param rules the access rules as they were written
  public static boolean needsRestart(
      Configuration start, Configuration next, TenantMembers members, List<Rule> rules) {
    boolean dependsOnListeners =
        !next.tenants().isEmpty()
            || !members.isEmpty()
            || rules.stream().anyMatch(rule -> rule.listener() != null);
    return !missingIn(start).containsAll(missingIn(next))
        || (dependsOnListeners && !tenantsOnlyByName(start).equals(tenantsOnlyByName(next)));
  }

  private static Set<String> missingIn(Configuration configuration) {
    Set<String> missing = new TreeSet<>();
    configuration.tenants().values().forEach(tenant -> missing.addAll(tenant.listeners()));
    for (RuleConfiguration rule : configuration.authorization().rules()) {
      if (rule.listener() != null) {
        missing.add(rule.listener());
      }
    }
    missing.removeAll(namesIn(configuration));
    return missing;
  }

  private static Map<String, Boolean> tenantsOnlyByName(Configuration configuration) {
    return configuration.listeners().stream()
        .collect(toMap(ListenerConfiguration::name, ListenerConfiguration::tenantsOnly));
  }

  private static Origin originOf(Loaded loaded, String key) {
    return loaded.settings().stream()
        .filter(setting -> setting.key().equals(key))
        .map(Setting::origin)
        .findFirst()
        .orElseGet(Origin.Standard::new);
  }

  /// A warning for each access rule that names a missing listener. Stored rules are not refused for
  /// that, because the nodes of a cluster can have different listeners.
  public static List<String> warnings(List<Rule> rules, Configuration configuration) {
    Set<String> listeners = namesIn(configuration);
    List<String> warnings = new ArrayList<>();
    for (int i = 0; i < rules.size(); i++) {
      if (namesMissing(rules.get(i), listeners)) {
        warnings.add(
            "Access rule %d names the listener '%s', which this node does not have"
                .formatted(i + 1, rules.get(i).listener()));
      }
    }
    return warnings;
  }
}
