package io.relais.node.tenant;

import static java.util.stream.Collectors.toSet;

import io.relais.broker.access.Rule;
import io.relais.node.config.Configuration;
import io.relais.node.config.ListenerConfiguration;
import io.relais.node.loader.RecordedTenants;
import io.relais.runtime.problem.ApiException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;

/// Handles access rules that name a listener that this node does not have. A missing listener may
/// have been renamed, so its deny rules must not stop applying. A running node refuses such a
/// change. A node that finds such rules in its store extends them to all listeners.
///
/// A node that runs a backup restored with `--isolated` usually has different listeners from the
/// original node, and is restricted further.
public final class MissingListeners {
  private MissingListeners() {}

  /// Refuses a change of rules or listeners that leaves a deny rule without its listener. A
  /// listener that deny rules lack already does not block the change.
  ///
  /// @throws ApiException for the first such rule
  public static void check(
      List<Rule> currentRules, Configuration current, List<Rule> nextRules, Configuration next) {
    Set<String> listenersBefore = namesIn(current);
    Set<String> missingBefore =
        currentRules.stream()
            .filter(rule -> isOrphanedDenial(rule, listenersBefore))
            .map(Rule::listener)
            .collect(toSet());
    Set<String> listeners = namesIn(next);
    for (int i = 0; i < nextRules.size(); i++) {
      Rule rule = nextRules.get(i);
      if (isOrphanedDenial(rule, listeners) && !missingBefore.contains(rule.listener())) {
        throw ApiException.invalid(
            "listeners",
            ("would be %3$s on this node, but access rule %1$d is a deny rule for the listener '%2$s'."
                    + " Correct the name, or first remove the listener from the rule")
                .formatted(i + 1, rule.listener(), String.join(", ", new TreeSet<>(listeners))));
      }
    }
  }

  /// Returns the access rules with each deny rule for a missing listener extended to all listeners.
  /// The rules stay unchanged if each of this node's listeners is named by an access rule, because
  /// none of them is then a substitute for the missing listener.
  public static List<Rule> extendOrphans(List<Rule> rules, Configuration configuration) {
    Set<String> listeners = namesIn(configuration);
    return namedBy(rules).containsAll(listeners)
        ? rules
        : rules.stream()
            .map(rule -> isOrphanedDenial(rule, listeners) ? onAllListeners(rule) : rule)
            .toList();
  }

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
    Set<String> named = namedBy(rules);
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

  private static Set<String> namedBy(List<Rule> rules) {
    return rules.stream().map(Rule::listener).filter(Objects::nonNull).collect(toSet());
  }

  private static boolean isOrphanedDenial(Rule rule, Set<String> listeners) {
    return rule.effect() == Rule.Effect.DENY && namesMissing(rule, listeners);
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

  /// Returns a warning for each access rule that names a missing listener.
  public static List<String> warnings(List<Rule> rules, Configuration configuration) {
    Set<String> listeners = namesIn(configuration);
    List<Rule> extended = extendOrphans(rules, configuration);
    List<String> warnings = new ArrayList<>();
    for (int i = 0; i < rules.size(); i++) {
      if (namesMissing(rules.get(i), listeners)) {
        warnings.add(
            "Access rule %d names the listener '%s', which this node does not have%s"
                .formatted(
                    i + 1,
                    rules.get(i).listener(),
                    extended.get(i).listener() == null
                        ? ", so the rule applies to all listeners"
                        : ""));
      }
    }
    return warnings;
  }
}
