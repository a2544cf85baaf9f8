package io.relais.node.configuration;

import static java.util.stream.Collectors.toMap;

import io.relais.broker.access.IneffectiveRules;
import io.relais.broker.access.Rule;
import io.relais.broker.administration.AccessControl;
import io.relais.broker.control.AccessRules;
import io.relais.broker.control.Bans;
import io.relais.broker.tenant.Tenant;
import io.relais.broker.tenant.TenantSettings;
import io.relais.cluster.Store;
import io.relais.node.config.Configuration;
import io.relais.node.config.JwtConfiguration;
import io.relais.node.config.ListenerConfiguration;
import io.relais.node.feature.Feature;
import io.relais.node.feature.Features;
import io.relais.node.settings.Settings;
import io.relais.node.settings.TenancySettings;
import io.relais.node.tenant.MissingListeners;
import io.relais.node.tenant.MountHandover;
import io.relais.node.tenant.MovedMounts;
import io.relais.node.tenant.TenantMembers;
import io.relais.node.tenant.UnprefixedRules;
import io.relais.runtime.problem.ApiException;
import io.relais.storage.StreamState;
import io.relais.storage.Streams;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Checks how a valid configuration change would affect stored data, and the users, groups and
/// listeners that are assigned to tenants.
public record ChangeReview(
    RunningConfiguration running,
    TenantMembers members,
    AccessRules rules,
    Bans bans,
    Features features,
    AccessControl access,
    Store store) {
  private static final int WARNINGS_MAX = 100;

  /// @throws ApiException if known users would lose their tenant and `allowsOrphans` is false, or
  ///   if a tenant would get another tenant's data, or if a deny rule or ban would stop applying
  TenantMembers.Plan review(Configuration next, boolean allowsOrphans) {
    return review(next, Map.of(), null, allowsOrphans);
  }

  /// Reviews a change that also modifies users and access rules.
  ///
  /// @param changedUsers maps each changed user to the new groups, or to null if the user is
  ///   deleted
  /// @param changedRules the new access rules, or null if the stored rules do not change
  TenantMembers.Plan review(
      Configuration next,
      Map<String, @Nullable List<String>> changedUsers,
      @Nullable List<Rule> changedRules,
      boolean allowsOrphans) {
    Configuration current = running.configuration();
    requireAudience(current.authentication().jwt(), next.authentication().jwt());
    boolean refusesOrphans =
        running.setsTenantsOnlyEverywhere()
            && next.listeners().stream().allMatch(ListenerConfiguration::tenantsOnly);
    TenantMembers.Plan plan =
        members.plan(current, next, changedUsers, allowsOrphans || refusesOrphans);
    List<TenantSettings> withData =
        access.tenancy().all().stream().filter(Tenant::hasData).map(Tenant::settings).toList();
    MountHandover.check(withData, TenancySettings.tenants(next, false));
    List<String> warnings =
        new ArrayList<>(DataWarnings.of(current, next, withData, this::streamMessages));
    features
        .all(Feature.class)
        .forEach(feature -> warnings.addAll(feature.dataWarnings(current, next)));
    warnings.addAll(plan.warnings());
    warnings.addAll(tenantsOnlyWarnings(current, next));

    List<Rule> currentRules = rules.asWritten().rules();
    List<Rule> configured = Settings.rules(next).rules();
    List<Rule> nextRules =
        changedRules != null ? changedRules : configured.isEmpty() ? rules.stored() : configured;
    // rules from the configuration were checked when it was loaded
    if (configured.isEmpty()) {
      MissingListeners.check(currentRules, current, nextRules, next);
    }
    MovedMounts.check(
        TenancySettings.tenants(current, false),
        TenancySettings.tenants(next, false),
        nextRules,
        bans.ids().stream().map(bans::get).filter(Objects::nonNull).toList());
    List<String> aboutRules = new ArrayList<>(ruleWarnings(nextRules, next));
    aboutRules.removeAll(ruleWarnings(currentRules, current));
    warnings.addAll(0, aboutRules);

    int more = warnings.size() - WARNINGS_MAX;
    if (more > 0) {
      warnings.subList(WARNINGS_MAX, warnings.size()).clear();
      warnings.add(more + " more warnings are not shown");
    }
    return new TenantMembers.Plan(plan.records(), warnings);
  }

  private long streamMessages(String name) {
    StreamState stream = store.replayStreams().get(Streams.REPLAY + name);
    return stream == null ? 0 : stream.next() - stream.first();
  }

  /// Unchanged token settings pass, so that those of an earlier release do not block other changes.
  private static void requireAudience(
      @Nullable JwtConfiguration current, @Nullable JwtConfiguration next) {
    if (next != null && next.lacksAudience() && !next.equals(current)) {
      throw ApiException.invalid("authentication.jwt.audience", JwtConfiguration.AUDIENCE_MISSING);
    }
  }

  /// A change of the tenants can change the default of `tenants-only`, without naming that setting.
  private static List<String> tenantsOnlyWarnings(Configuration current, Configuration next) {
    if (current.tenants().equals(next.tenants())) {
      return List.of();
    }
    Map<String, Boolean> before =
        current.listeners().stream()
            .collect(
                toMap(
                    ListenerConfiguration::name,
                    ListenerConfiguration::tenantsOnly,
                    Boolean::logicalOr));
    return next.listeners().stream()
        .filter(
            listener ->
                before.getOrDefault(listener.name(), listener.tenantsOnly())
                    != listener.tenantsOnly())
        .map(
            listener ->
                listener.tenantsOnly()
                    ? "The listener %s now disconnects and refuses clients without a tenant. If your own services use it, set tenants-only: false on it"
                        .formatted(listener.name())
                    : "The listener %s now admits clients without a tenant, which see all topics. To keep refusing them, set tenants-only: true on it"
                        .formatted(listener.name()))
        .toList();
  }

  /// Returns the warnings about the running configuration.
  List<String> currentWarnings() {
    List<String> warnings = new ArrayList<>(running.warnings());
    warnings.addAll(ruleWarnings(rules.asWritten().rules(), running.configuration()));
    return warnings;
  }

  private static List<String> ruleWarnings(List<Rule> rules, Configuration configuration) {
    List<String> warnings = new ArrayList<>(MissingListeners.warnings(rules, configuration));
    warnings.addAll(IneffectiveRules.warnings(rules));
    if (!configuration.tenants().isEmpty()) {
      warnings.addAll(
          UnprefixedRules.warnings(rules, TenancySettings.tenants(configuration, false)).values());
    }
    return warnings;
  }
}
