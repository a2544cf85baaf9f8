package io.relais.node.builtin;

import io.relais.broker.AccessControl;
import io.relais.broker.access.Client;
import io.relais.broker.access.Rules;
import io.relais.broker.control.AccessRules;
import io.relais.broker.tenant.Tenancy;
import io.relais.node.configuration.RunningConfiguration;
import io.relais.node.feature.AlarmKind;
import io.relais.node.feature.Trouble;
import io.relais.node.tenant.UnprefixedRules;
import io.relais.server.config.ListenerConfiguration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Raises alarms for tenant setups that are valid, but probably allow more than intended: a client
/// without a tenant on a listener that serves tenants, or a deny rule or ban that does not apply to
/// tenants.
///
/// Owner: any thread, guarded by this object's lock.
final class TenantAlarms {
  private static final AlarmKind MIXED = AlarmKind.warning("client-without-tenant");
  private static final AlarmKind MISSED = AlarmKind.warning("denial-misses-tenants");
  static final List<AlarmKind> KINDS = List.of(MIXED, MISSED);

  private record Checked(Rules rules, Tenancy tenancy, Map<Integer, String> warnings) {}

  private final AccessControl access;
  private final AccessRules rules;
  private final RunningConfiguration running;
  private @Nullable Checked checked;

  TenantAlarms(AccessControl access, AccessRules rules, RunningConfiguration running) {
    this.access = access;
    this.rules = rules;
    this.running = running;
  }

  synchronized List<Trouble> troubles() {
    Tenancy tenancy = access.tenancy();
    if (tenancy.settings().tenants().isEmpty()) {
      return List.of();
    }
    List<Trouble> found = new ArrayList<>();
    for (Client client : tenancy.admitted().withoutTenantOnMixedListeners()) {
      if (isUndecided(client.listener())) {
        found.add(new Trouble(MIXED, client.listener(), mixedMessage(client)));
      }
    }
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

  private boolean isUndecided(String listener) {
    List<String> names =
        running.configuration().listeners().stream().map(ListenerConfiguration::name).toList();
    return names.contains(listener)
        && !running.isSet("listeners." + names.indexOf(listener) + ".tenants-only");
  }

  private static String mixedMessage(Client client) {
    return ("The listener %s serves tenants, but has admitted the client '%s' (%s) without a"
            + " tenant, so only access rules keep that client from the topics of all tenants."
            + " Set tenants-only: true on the listener"
            + " to refuse such clients, or false if you intend this")
        .formatted(
            client.listener(),
            client.clientId(),
            client.username() == null ? "anonymous" : "user '" + client.username() + "'");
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
