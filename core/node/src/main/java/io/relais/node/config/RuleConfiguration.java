package io.relais.node.config;

import io.relais.broker.access.AddressRange;
import io.relais.broker.access.Groups;
import io.relais.broker.access.Rule;
import io.relais.spi.Key;
import io.relais.spi.Violations;
import org.jspecify.annotations.Nullable;

/// An access rule.
public record RuleConfiguration(
    @Key("Whether the rule allows or denies.") RuleEffect effect,
    @Key(
            value =
                "Action that the rule applies to. `all` means publish and subscribe. `connect`"
                    + " limits the client IDs that clients may use.",
            defaultValue = "all")
        RuleAction action,
    @Key(
            "Topic filter, like `plant/+/state`. `%u` stands for the user name and `%c` for the"
                + " client ID. Relais ignores `$share/<group>/`,"
                + " `$exclusive/` and `$delayed/<seconds>/` when it compares topics. Required,"
                + " except for `connect`, which has no filter.")
        @Nullable String filter,
    @Key(
            "Applies only to clients with this user name. `''` matches only clients without a user name."
                + " If omitted, `username`, `client-id`, `address`, `certificate`, `group` and `listener` match any client.")
        @Nullable String username,
    @Key(
            "Applies only to this client ID. In a connect rule, `%u` stands for the user name, and a"
                + " trailing `*` matches any string.")
        @Nullable String clientId,
    @Key("Applies only to clients from this address or range, like `10.0.0.0/8`.")
        @Nullable String address,
    @Key("Applies only to clients whose certificate has this common name.")
        @Nullable String certificate,
    @Key("Applies only to clients in this group.") @Nullable String group,
    @Key("Applies only to clients of the listener with this `name`.") @Nullable String listener,
    @Key(value = "Highest QoS that the rule applies to: 0, 1 or 2.", defaultValue = "2") int maxQos,
    @Key(
            value =
                "Whether the rule applies to retained messages, non-retained messages, or both.",
            defaultValue = "any")
        RuleRetain retain) {
  private static final String NOT_FOR_CONNECT =
      "applies to messages, not to connecting; leave it out";

  public RuleConfiguration {
    Violations violations = new Violations();
    String problem = Rule.problemWithFilter(action(action), filter);
    violations.require(
        problem == null,
        "filter",
        filter == null ? String.valueOf(problem) : "is '%s': %s".formatted(filter, problem));
    String problemWithId = Rule.problemWithClientId(action(action), clientId);
    violations.require(problemWithId == null, "client-id", String.valueOf(problemWithId));
    violations.range("max-qos", maxQos, 0, 2);
    boolean isAboutMessages = action != RuleAction.CONNECT;
    violations.require(isAboutMessages || maxQos == 2, "max-qos", NOT_FOR_CONNECT);
    violations.require(isAboutMessages || retain == RuleRetain.ANY, "retain", NOT_FOR_CONNECT);
    if (address != null) {
      try {
        AddressRange.parse(address);
      } catch (IllegalArgumentException e) {
        violations.require(false, "address", String.valueOf(e.getMessage()));
      }
    }
    if (group != null) {
      String wrong = Groups.problemWithName(group);
      violations.require(wrong == null, "group", String.valueOf(wrong));
    }
    violations.throwIfAny();
  }

  private static Rule.Action action(RuleAction action) {
    return switch (action) {
      case PUBLISH -> Rule.Action.PUBLISH;
      case SUBSCRIBE -> Rule.Action.SUBSCRIBE;
      case ALL -> Rule.Action.ALL;
      case CONNECT -> Rule.Action.CONNECT;
    };
  }

  public Rule rule() {
    return new Rule(
        effect == RuleEffect.ALLOW ? Rule.Effect.ALLOW : Rule.Effect.DENY,
        action(action),
        filter == null ? "" : filter,
        username,
        clientId,
        address == null ? null : AddressRange.parse(address),
        certificate,
        group,
        maxQos,
        switch (retain) {
          case ANY -> null;
          case ONLY -> Boolean.TRUE;
          case NEVER -> Boolean.FALSE;
        },
        listener);
  }
}
