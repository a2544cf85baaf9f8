package io.relais.node.builtin;

import io.relais.broker.access.Rules;
import io.relais.broker.administration.AccessControl;
import io.relais.broker.control.AccessRules;
import io.relais.broker.tenant.Tenancy;
import io.relais.node.feature.AlarmKind;
import io.relais.node.feature.Trouble;
import io.relais.node.tenant.UnprefixedRules;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Raises an alarm for each deny rule or ban that does not apply to tenants. Such a setup is valid,
/// but probably allows more than intended.
///
/// Owner: any thread, guarded by this object's lock.
final class TenantAlarms {
  private static final AlarmKind MISSED = AlarmKind.warning("denial-misses-tenants");
  static final List<AlarmKind> KINDS = List.of(MISSED);

  private record Checked(Rules rules, Tenancy tenancy, Map<Integer, String> warnings) {}

  private final AccessControl access;
  private final AccessRules rules;
  private @Nullable Checked checked;

  TenantAlarms(AccessControl access, AccessRules rules) {
    this.access = access;
    this.rules = rules;
  }

  synchronized List<Trouble> troubles() {
    Tenancy tenancy = access.tenancy();
    if (tenancy.settings().tenants().isEmpty()) {
      return List.of();
    }
    List<Trouble> found = new ArrayList<>();
    ruleWarnings(tenancy)
        .forEach((number, warning) -> found.add(new Trouble(MISSED, "rule " + number, warning)));
    access
        .bansThatMissTenants()
        .forEach(
            (ban, client) ->
                found.add(
                    new Trouble(
                        MISSED,
                        "ban " + ban.value(),
                        ("The ban of '%s' does not apply to the client '%s', because bans see a"
                                + " tenant's client IDs with their prefix. Ban that ID too")
                            .formatted(ban.value(), client.clientId()))));
    return found;
  }

  private Map<Integer, String> ruleWarnings(Tenancy tenancy) {
    Rules current = rules.rules();
    if (checked == null || checked.rules != current || checked.tenancy != tenancy) {
      checked =
          new Checked(
              current,
              tenancy,
              UnprefixedRules.warnings(current.rules(), tenancy.settings().tenants()));
    }
    return checked.warnings;
  }
}
