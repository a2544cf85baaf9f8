package io.relais.node.tenant;

import static java.util.stream.Collectors.toSet;

import io.relais.api.Ban;
import io.relais.api.BanKind;
import io.relais.broker.access.Rule;
import io.relais.broker.tenant.TenantSettings;
import io.relais.node.config.Configuration;
import io.relais.node.loader.InvalidConfiguration;
import io.relais.node.loader.Origin;
import io.relais.node.loader.Problem;
import io.relais.protocol.Mount;
import io.relais.runtime.problem.ApiException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// Refuses a change that would free a tenant's clients from a deny rule or a ban. Rules and bans
/// name a tenant by its mount point, which changes when the tenant is renamed.
public final class MovedMounts {
  private MovedMounts() {}

  /// @param rules the access rules after the change
  /// @throws ApiException for the first deny rule or ban that names a mount point that a tenant
  ///   gives up, and has no equivalent for the tenant's new mount point
  public static void check(
      List<TenantSettings> current, List<TenantSettings> next, List<Rule> rules, List<Ban> bans) {
    Set<Mount> remaining = next.stream().map(TenantSettings::mount).collect(toSet());
    for (TenantSettings before : current) {
      for (TenantSettings after : next) {
        boolean isMoved =
            !remaining.contains(before.mount()) && MountHandover.isSameCustomer(before, after);
        if (isMoved) {
          checkRules(before.mount(), after, rules);
          checkBans(before.mount(), after, bans);
        }
      }
    }
  }

  /// Checks the configuration with which a node starts, because the file may have been edited while
  /// the node was down.
  ///
  /// @param members must not have recorded `configuration` yet
  /// @throws InvalidConfiguration where [#check] would refuse the change
  public static void checkAtStart(
      Configuration configuration, TenantMembers members, List<Rule> rules, List<Ban> bans) {
    List<TenantSettings> tenants =
        configuration.tenants().entrySet().stream()
            .map(entry -> entry.getValue().settings(entry.getKey()))
            .toList();
    Set<Mount> remaining = tenants.stream().map(TenantSettings::mount).collect(toSet());
    Map<String, Set<String>> previousNames = members.previousNames(configuration);
    try {
      for (TenantSettings tenant : tenants) {
        List<Mount> earlier = new ArrayList<>();
        for (String name : previousNames.getOrDefault(tenant.name(), Set.of())) {
          Mount recorded = members.recordedMount(name);
          if (recorded != null) {
            earlier.add(recorded);
          } else if (tenant.mount().prefix().equals(tenant.name() + "/")) {
            earlier.add(new Mount(name + "/")); // releases before 2.0.0 record no mount points
          }
        }
        Optional.ofNullable(members.recordedMount(tenant.name())).ifPresent(earlier::add);
        earlier.removeAll(remaining);
        for (Mount old : earlier) {
          checkRules(old, tenant, rules);
          checkBans(old, tenant, bans);
        }
      }
    } catch (ApiException e) {
      throw new InvalidConfiguration(
          List.of(new Problem(new Origin.Standard(), String.valueOf(e.getMessage()))));
    }
  }

  private static void checkRules(Mount old, TenantSettings tenant, List<Rule> rules) {
    Set<Rule> existing = new HashSet<>(rules);
    for (int i = 0; i < rules.size(); i++) {
      Rule rule = rules.get(i);
      String filter = rule.filter();
      if (rule.effect() == Rule.Effect.DENY
          && old.contains(filter)
          && !tenant.mount().contains(filter)) {
        String moved = tenant.mount().mounted(old.unmounted(filter));
        if (!existing.contains(UnprefixedRules.withFilter(rule, moved))) {
          throw refusal(
              old,
              tenant,
              "access rule %d (deny %s)".formatted(i + 1, filter),
              "add the same rule for " + moved);
        }
      }
    }
  }

  private static void checkBans(Mount old, TenantSettings tenant, List<Ban> bans) {
    Set<String> banned =
        bans.stream()
            .filter(ban -> ban.kind() == BanKind.CLIENT || ban.kind() == BanKind.CLIENT_PATTERN)
            .map(ban -> String.valueOf(ban.value()))
            .collect(toSet());
    for (String id : banned) {
      if (id.startsWith(old.mountedId("")) && !id.startsWith(tenant.mount().mountedId(""))) {
        String moved = tenant.mount().mountedId(old.unmountedId(id));
        if (!banned.contains(moved)) {
          throw refusal(old, tenant, "the ban of " + id, "ban " + moved + " too");
        }
      }
    }
  }

  private static ApiException refusal(Mount old, TenantSettings tenant, String denial, String fix) {
    return ApiException.invalid(
        "tenants." + tenant.name(),
        "would get the mount point %s, where %s does not apply. Set mount-point: %s, or first %s"
            .formatted(tenant.mount().prefix(), denial, old.prefix(), fix));
  }
}
