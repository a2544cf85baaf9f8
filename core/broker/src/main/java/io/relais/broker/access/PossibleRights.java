package io.relais.broker.access;

import io.relais.broker.access.Rule.Effect;
import io.relais.protocol.Mount;
import io.relais.protocol.ProtocolVersion;
import io.relais.protocol.SubscriptionFilter;
import io.relais.storage.SessionRights;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Finds what any login with a given client ID could read through a session's subscriptions. An
/// allow rule counts if it can apply to such a login, and a deny rule if it applies to all of them.
///
/// Owner: immutable. Limits: a result with more than [#RULES_MAX] rules allows everything instead.
final class PossibleRights {
  private static final int RULES_MAX = 256;
  private static final String USER = "%u";
  private static final String CLIENT = "%c";

  /// @param rules see [SessionRights#rules]
  /// @param isExact whether all logins with the client ID may read the same
  record Bound(List<String> rules, boolean deniesOthers, boolean isExact) {}

  private static final Bound EVERYTHING = new Bound(List.of(), false, false);

  /// @param pattern the rule's filter, or null if the filter has a placeholder
  private record Prepared(Rule rule, @Nullable FilterPattern pattern) {}

  private final List<Prepared> forReading;
  private final List<Rule> forConnecting;
  private final boolean isOpen;

  PossibleRights(List<Rule> rules) {
    forReading =
        rules.stream()
            .filter(rule -> rule.action().isSubscribe())
            .map(
                rule ->
                    new Prepared(
                        rule,
                        FilterPattern.namesClients(rule.filter())
                            ? null
                            : FilterPattern.of(rule.filter())))
            .toList();
    forConnecting =
        rules.stream()
            .filter(rule -> rule.isConnectRule() && rule.effect() == Effect.ALLOW)
            .toList();
    isOpen = rules.stream().allMatch(Rule::isConnectRule);
  }

  Bound of(String clientId, List<SubscriptionFilter> subscriptions) {
    // A mount point can contain slashes, so the ID of a tenant's client is not known.
    String ownId = clientId.startsWith(Mount.RESERVED) ? null : clientId;
    String username = ownId != null && mustEqualUsername(ownId) ? ownId : null;
    List<String> filters = StoredRights.affectedBy(subscriptions);
    List<String> uncovered = new ArrayList<>(filters);
    Set<String> found = new LinkedHashSet<>();
    boolean isExact = true;
    boolean hasDenial = false;
    for (int i = 0; i < forReading.size() && !uncovered.isEmpty(); i++) {
      Rule rule = forReading.get(i).rule;
      if (differs(rule.clientId(), ownId) || differs(rule.username(), username)) {
        continue;
      }
      FilterPattern pattern = forReading.get(i).pattern;
      boolean isCertain = appliesToAll(rule, ownId != null, username != null);
      if (pattern == null) {
        String widened = widened(rule.filter(), ownId != null, username != null);
        if (rule.filter().startsWith("$") && !widened.startsWith("$")) {
          return EVERYTHING; // no wildcard matches such a first level
        }
        isCertain &= widened.equals(rule.filter());
        pattern = FilterPattern.of(widened, client(clientId, username));
      }
      String filter =
          pattern != null && uncovered.stream().anyMatch(pattern::overlaps)
              ? pattern.asFilter()
              : null;
      if (pattern == null || filter == null) {
        continue;
      }
      isExact &= isCertain;
      if (rule.effect() == Effect.ALLOW) {
        found.add(SessionRights.rule(true, filter));
        uncovered.removeIf(pattern::coversFilter);
      } else if (isCertain) {
        found.add(SessionRights.rule(false, filter));
        hasDenial = true;
      }
      if (found.size() > RULES_MAX) {
        return EVERYTHING;
      }
    }
    return isOpen || (!hasDenial && uncovered.stream().allMatch(Rules::isOfTheBroker))
        ? new Bound(List.of(), false, isExact)
        : new Bound(List.copyOf(found), true, isExact);
  }

  /// Whether the connect rules give a client ID only to the user of the same name.
  private boolean mustEqualUsername(String ownId) {
    boolean isBound = false;
    for (Rule rule : forConnecting) {
      String pattern = rule.clientId();
      if (USER.equals(pattern)) {
        isBound = true;
      } else if (pattern == null
          || ClientIdPattern.namesUser(pattern)
          || ClientIdPattern.matches(pattern, ownId, null)) {
        return false;
      }
    }
    return isBound;
  }

  private static boolean differs(@Nullable String condition, @Nullable String known) {
    return condition != null && known != null && !condition.equals(known);
  }

  private static boolean appliesToAll(Rule rule, boolean knowsId, boolean knowsUser) {
    return (knowsId || rule.clientId() == null)
        && (knowsUser || rule.username() == null)
        && rule.group() == null
        && rule.certificateName() == null
        && rule.address() == null
        && rule.listener() == null;
  }

  /// Replaces each level that has an unknown name with `+`.
  private static String widened(String filter, boolean knowsId, boolean knowsUser) {
    String[] levels = filter.split("/", -1);
    for (int i = 0; i < levels.length; i++) {
      if ((!knowsUser && levels[i].contains(USER)) || (!knowsId && levels[i].contains(CLIENT))) {
        levels[i] = "+";
      }
    }
    return String.join("/", levels);
  }

  private static Client client(String clientId, @Nullable String username) {
    var nowhere = InetSocketAddress.createUnresolved("unknown", 0);
    return new Client(clientId, username, ProtocolVersion.MQTT_5, nowhere, null, "", false);
  }
}
