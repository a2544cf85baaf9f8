package io.relais.node.tenant;

import static java.util.stream.Collectors.toSet;

import io.relais.broker.access.Rule;
import io.relais.server.config.Configuration;
import io.relais.server.config.ListenerConfiguration;
import io.relais.server.config.RecordedTenants;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/// Handles access rules that name a listener that this node does not have. This matters most on a
/// node that runs a backup restored with `--isolated`, which usually has different listeners from
/// the original node. Such a node cannot know which of the original listeners a client would have
/// used, so it applies the deny rules of all listeners to each of its own.
public final class MissingListeners {
  private MissingListeners() {}

  /// Returns the access rules for a node that runs a backup restored with `--isolated`. If this
  /// node lacks a listener that access rules or tenants refer to, the clients of that listener may
  /// connect through any other, so every deny rule is extended to all listeners. That includes the
  /// deny rules of listeners that this node does have, because the missing listener may have been
  /// closed to their clients.
  ///
  /// The rules stay unchanged if each of this node's listeners is named by an access rule, because
  /// none of them is then a substitute for the missing listener.
  ///
  /// @param configuration the configuration of this node
  public static List<Rule> restrict(
      List<Rule> rules, Configuration configuration, RecordedTenants recorded) {
    Set<String> listeners = namesIn(configuration);
    Set<String> named =
        rules.stream().map(Rule::listener).filter(Objects::nonNull).collect(toSet());
    boolean lacksListener =
        !listeners.containsAll(named)
            || !listeners.containsAll(recorded.listeners())
            || configuration.tenants().values().stream()
                .anyMatch(tenant -> !listeners.containsAll(tenant.listeners()));
    if (!lacksListener || named.containsAll(listeners)) {
      return rules;
    }
    return rules.stream()
        .map(rule -> rule.effect() == Rule.Effect.DENY ? onAllListeners(rule) : rule)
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

  /// Returns a warning for each access rule that names a missing listener. Stored rules of this
  /// kind are not refused, because the nodes of a cluster can have different listeners.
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
