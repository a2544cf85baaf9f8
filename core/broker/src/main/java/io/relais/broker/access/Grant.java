package io.relais.broker.access;

import io.relais.broker.access.Rule.Action;
import io.relais.broker.access.Rule.Effect;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// What an authentication source reports about a client, in addition to the user name.
///
/// Owner: immutable.
///
/// @param expiresAtMillis when the connection must end, in Unix time, or `Long.MAX_VALUE` for no
///   limit
/// @param rules access rules for this client only, or null if the general rules apply
/// @param groups the groups of the client
/// @param origin where the client's user is stored
/// @param credential what the login depends on, or null if no authentication source accepted it
/// @param boundClientIds the [ClientIdPattern] by which a token binds the client ID to its user, or
///   null if there is none
public record Grant(
    long expiresAtMillis,
    @Nullable Rules rules,
    Set<String> groups,
    Origin origin,
    @Nullable Credential credential,
    @Nullable String boundClientIds) {

  /// Where the user is stored.
  public enum Origin {
    /// The user is in the store, so the user's current groups can be read from there.
    STORED_USER,
    /// In the password file.
    FILE_USER,
    /// The user comes from another source, for example a token.
    ELSEWHERE
  }

  public static final Grant NONE = new Grant(Long.MAX_VALUE, null);

  /// The default login result for a user in the store: no expiry, no groups and no access rules of
  /// its own.
  static final Grant STORED_USER = new Grant(Long.MAX_VALUE, null, Set.of(), Origin.STORED_USER);

  /// The default login result for a user in the password file: no expiry, no groups and no access
  /// rules of its own.
  static final Grant FILE_USER = new Grant(Long.MAX_VALUE, null, Set.of(), Origin.FILE_USER);

  static final int FILTERS_MAX = 1_000;

  private static final String SHAPE =
      "like {\"pub\": [\"a/#\"], \"sub\": [\"b/+\"], \"all\": [\"c\"]}";

  public Grant {
    groups = Set.copyOf(groups);
  }

  /// Creates a grant as an authentication source returns it. [Authentication] adds the credential.
  public Grant(long expiresAtMillis, @Nullable Rules rules, Set<String> groups, Origin origin) {
    this(expiresAtMillis, rules, groups, origin, null, null);
  }

  Grant(long expiresAtMillis, @Nullable Rules rules) {
    this(expiresAtMillis, rules, Set.of(), Origin.ELSEWHERE);
  }

  /// @param groupsJson the groups as parsed JSON, or null if there are none
  /// @throws IllegalArgumentException if the JSON is invalid. The message says why, without quoting
  ///   values
  public Grant withGroups(@Nullable Object groupsJson) {
    return groupsJson == null
        ? this
        : new Grant(
            expiresAtMillis, rules, Groups.read(groupsJson), origin, credential, boundClientIds);
  }

  Grant dependingOn(Credential proven) {
    return new Grant(expiresAtMillis, rules, groups, origin, proven, boundClientIds);
  }

  Grant binding(@Nullable String clientIds) {
    return new Grant(expiresAtMillis, rules, groups, origin, credential, clientIds);
  }

  /// Whether the client's token binds its client ID. A prefix does not if it fits the other user
  /// too, as `%u-*` and the ID `ann-b-1` fit both `ann` and `ann-b`.
  ///
  /// @param other the user who has the client ID now, or null if that is unknown
  boolean binds(String clientId, @Nullable String other) {
    return boundClientIds != null
        && (ClientIdPattern.isExact(boundClientIds)
            || (other != null && !ClientIdPattern.matches(boundClientIds, clientId, other)));
  }

  /// Returns a copy for a user in the store, with that user's current groups.
  public Grant ofUserIn(Collection<String> now) {
    return new Grant(
        expiresAtMillis, rules, Set.copyOf(now), Origin.STORED_USER, credential, boundClientIds);
  }

  /// Returns when the connection must end, on the store's clock. The remaining duration is computed
  /// from the system clock at login, so later changes of the system clock have no effect.
  ///
  /// @param logMillis the current time on the store's clock
  /// @param unixMillis the current Unix time
  public long endsAtLogMillis(long logMillis, long unixMillis) {
    return expiresAtMillis == Long.MAX_VALUE
        ? Long.MAX_VALUE
        : logMillis + Math.max(0, expiresAtMillis - unixMillis);
  }

  public boolean ofStoredUser() {
    return origin == Origin.STORED_USER;
  }

  /// Reads access rules from a JSON object with up to three lists of topic filters: `pub`, `sub`
  /// and `all`.
  ///
  /// @param acl parsed JSON: maps, lists and strings
  /// @throws IllegalArgumentException if the JSON is invalid. The message says why, without quoting
  ///   values
  static Rules rules(Object acl) {
    if (!(acl instanceof Map<?, ?> lists)) {
      throw new IllegalArgumentException("it is not an object " + SHAPE);
    }
    List<Rule> rules = new ArrayList<>();
    lists.forEach((name, filters) -> add(action(name), filters, rules));
    if (rules.isEmpty() && !lists.values().stream().allMatch(List.of()::equals)) {
      throw new IllegalArgumentException("none of its entries is a topic filter");
    }
    return Rules.only(rules);
  }

  private static Action action(@Nullable Object name) {
    return switch (name instanceof String text ? text : null) {
      case "pub" -> Action.PUBLISH;
      case "sub" -> Action.SUBSCRIBE;
      case "all" -> Action.ALL;
      case null, default ->
          throw new IllegalArgumentException("it has a key other than pub, sub and all");
    };
  }

  private static void add(Action action, @Nullable Object filters, List<Rule> rules) {
    if (!(filters instanceof List<?> list)) {
      throw new IllegalArgumentException(
          "it contains a value that is not a list; write it " + SHAPE);
    }
    for (Object filter : list) {
      if (!(filter instanceof String text) || Rule.problemWithFilter(text) != null) {
        continue; // these filters only grant access, so it is safe to skip an invalid filter
      }
      if (rules.size() == FILTERS_MAX) {
        throw new IllegalArgumentException("it has more than " + FILTERS_MAX + " filters");
      }
      rules.add(Rule.of(Effect.ALLOW, action, text));
    }
  }
}
