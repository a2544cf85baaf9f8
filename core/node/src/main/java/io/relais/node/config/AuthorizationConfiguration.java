package io.relais.node.config;

import io.relais.runtime.settings.Applies;
import io.relais.runtime.settings.Effect;
import io.relais.runtime.settings.NewKey;
import io.relais.spi.Authorizer;
import io.relais.spi.Embedded;
import io.relais.spi.Key;
import io.relais.spi.SetBy;
import io.relais.spi.Violations;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Settings that decide who may connect with which identity, and what each client may publish and
/// subscribe to.
public record AuthorizationConfiguration(
    @Key(
            "Access rules for clients. The first rule that matches the client, the action and the topic"
                + " applies. Without any rules, everything is allowed. With rules, everything that no rule"
                + " allows is denied. Connect rules and topic rules are independent of each other. Clients on"
                + " this machine may read `$SYS` and `$events`; other clients need a rule. At most 10000 rules.")
        @Applies(Effect.NOW)
        List<RuleConfiguration> rules,
    @Key(
            value =
                "What happens if a client subscribes to a filter that includes topics it may not read."
                    + " `refuse` refuses the subscription. `narrow` grants it, and delivers only the messages"
                    + " that the client may read.",
            defaultValue = "refuse")
        @Applies(Effect.CONNECT)
        @NewKey(3)
        WideFilters wideFilters,
    @Embedded(fileOnly = true) Map<String, Authorizer.Settings> authorizers,
    @Key(
            value =
                "Web services and databases that Relais queries for topic permissions, in addition to"
                    + " the rules. At most 8. See [permissions.md](permissions.md).",
            setBy = SetBy.FILE)
        List<PermissionSection> sources,
    @Key(
            value = "Decision that applies if no source allows or denies an action.",
            defaultValue = "deny",
            setBy = SetBy.FILE)
        RuleEffect noMatch) {
  static final int RULES_MAX = 10_000;

  public AuthorizationConfiguration {
    rules = List.copyOf(rules);
    Violations violations = new Violations();
    violations.require(
        rules.size() <= RULES_MAX,
        "rules",
        "has %d entries, more than %d".formatted(rules.size(), RULES_MAX));
    violations.entries("sources", sources.size(), 8);
    violations.throwIfAny();
  }

  /// Returns a warning if the rules are valid, but probably allow more than intended.
  public Optional<String> warning() {
    boolean usesClientIds =
        rules.stream()
            .anyMatch(
                rule ->
                    rule.effect() == RuleEffect.ALLOW
                        && rule.filter() != null
                        && rule.filter().contains("%c"));
    boolean bindClientIds = rules.stream().anyMatch(rule -> rule.action() == RuleAction.CONNECT);
    return usesClientIds && !bindClientIds
        ? Optional.of(
            "authorization.rules use the client id (%c) in topics, but a client can choose any"
                + " client id. Use %u, or add a rule like {effect: allow, action: connect,"
                + " client-id: '%u'}")
        : Optional.empty();
  }
}
