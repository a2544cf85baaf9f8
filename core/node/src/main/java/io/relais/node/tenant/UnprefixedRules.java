package io.relais.node.tenant;

import io.relais.broker.access.FilterPattern;
import io.relais.broker.access.Rule;
import io.relais.broker.tenant.TenantSettings;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/// Finds deny rules that stop applying to a client when the client is assigned to a tenant. Access
/// rules are matched against the full topic, including the tenant's mount point (topic prefix). For
/// example, `deny firmware/#` does not match `acme/firmware/x`, so a later `allow #` lets the
/// tenant `acme` use its `firmware/` topics.
public final class UnprefixedRules {
  private static final int FOUND_MAX = 20;

  private UnprefixedRules() {}

  /// Returns a warning for each deny rule that does not apply to tenants, keyed by rule number.
  public static Map<Integer, String> warnings(List<Rule> rules, List<TenantSettings> tenants) {
    Set<String> firstLevels = new HashSet<>(Set.of("+", "#"));
    // the tenants' topic prefixes, with each level replaced by a wildcard: `+/` for `acme/`, `+/+/`
    // for `eu/acme/`
    Set<String> anyMountPoint = new TreeSet<>();
    for (TenantSettings tenant : tenants) {
      String prefix = tenant.mount().prefix();
      firstLevels.add(firstLevel(prefix));
      anyMountPoint.add(prefix.replaceAll("[^/]*/", "+/"));
    }
    Set<Rule> existing = new HashSet<>(rules);
    List<FilterPattern> allowed =
        rules.stream()
            .filter(rule -> rule.effect() == Rule.Effect.ALLOW && !rule.filter().isEmpty())
            .map(rule -> FilterPattern.of(withWildcards(rule.filter())))
            .toList();

    Map<Integer, String> warnings = new LinkedHashMap<>();
    for (int i = 0; i < rules.size() && warnings.size() < FOUND_MAX; i++) {
      Rule rule = rules.get(i);
      String filter = rule.filter();
      if (rule.effect() != Rule.Effect.DENY
          || filter.isEmpty()
          // no warning is needed, because wildcards never give a tenant access to `$` topics
          || filter.startsWith("$")
          || firstLevels.contains(firstLevel(filter))) {
        continue;
      }
      for (String prefix : anyMountPoint) {
        String topics = prefix + withWildcards(filter);
        if (!existing.contains(withFilter(rule, prefix + filter))
            && allowed.stream().anyMatch(pattern -> pattern.overlaps(topics))) {
          warnings.put(
              i + 1,
              ("Access rule %d of %d (deny %s) does not apply to tenants, because rules see their topics"
                      + " with the mount point. Add the same rule with the filter %s")
                  .formatted(i + 1, rules.size(), filter, prefix + filter));
        }
      }
    }
    return warnings;
  }

  private static String firstLevel(String filter) {
    return filter.split("/", 2)[0];
  }

  /// Replaces each level that contains `%u` or `%c` with `+`.
  private static String withWildcards(String filter) {
    return filter.replaceAll("(?<![^/])[^/]*%[uc][^/]*", "+");
  }

  static Rule withFilter(Rule rule, String filter) {
    return new Rule(
        rule.effect(),
        rule.action(),
        filter,
        rule.username(),
        rule.clientId(),
        rule.address(),
        rule.certificateName(),
        rule.group(),
        rule.qosMax(),
        rule.retain(),
        rule.listener());
  }
}
