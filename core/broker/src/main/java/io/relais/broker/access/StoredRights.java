package io.relais.broker.access;

import io.relais.protocol.Mount;
import io.relais.protocol.ProtocolVersion;
import io.relais.protocol.SubscriptionFilter;
import io.relais.storage.KeptState;
import io.relais.storage.SessionRights;
import io.relais.storage.SessionUser;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Derives the [SessionRights] of a persistent session from the access rules. They include the
/// facts of the client's last login, so that changed rules can be applied while it is offline.
///
/// A stored login is a list of fields with U+0000 between them: the kind of user, the listener, the
/// mount point, the address, the certificate's common name, and the groups. It leaves out what
/// differs for each client if it can, so that most sessions share one string. The session has the
/// user name, and the address is included only if a rule has an address.
public final class StoredRights {
  private static final String SEPARATOR = "\0";
  private static final int GROUPS_AT = 5;

  // the kinds of users
  private static final String ANONYMOUS = "a";
  private static final String STORED_USER = "s"; // the store has the user's current groups
  private static final String OTHER_USER = "u";

  // the logins that have no fields
  private static final String OWN_RULES = "r"; // the general rules do not apply
  private static final String TOKEN = SessionRights.PROVISIONAL + "t"; // or a name that is too long
  // The rights are those of `PossibleRights`. The last login is unknown, or has brought no rules.
  private static final String UNKNOWN = SessionRights.PROVISIONAL;
  private static final String UNKNOWN_WITHOUT_RULES = SessionRights.PROVISIONAL + "?";

  private static final String SAME_AS_USER = "=";
  private static final String NAME_FOLLOWS = ":";

  private StoredRights() {}

  /// Returns the rights of a connected client.
  ///
  /// @param storedName the name under which the client owns its session, or null if it has none
  /// @param rules the rules that apply to the client, or null if there are none
  public static SessionRights of(
      Client client,
      @Nullable String storedName,
      @Nullable Rules rules,
      Collection<SubscriptionFilter> filters) {
    String login =
        client.grant().rules() != null
            ? OWN_RULES
            : login(client, storedName, rules != null && rules.usesAddresses());
    return rules == null
        ? new SessionRights(login, List.of(), false)
        : rules.rightsOf(login, client, client.commonName(), filters);
  }

  /// Returns the rights of a client to which an authorization source or a plugin denies some of its
  /// subscriptions. Only a connection can query those, so the rights last until the next one.
  ///
  /// @param byRules the result of [#of]
  /// @param allowed the subscriptions that are not denied
  public static SessionRights limitedTo(SessionRights byRules, List<SubscriptionFilter> allowed) {
    Stream<String> denials = byRules.rules().stream().takeWhile(SessionRights::denies);
    Stream<String> rest = affectedBy(allowed).stream().map(f -> SessionRights.rule(true, f));
    return new SessionRights(OWN_RULES, Stream.concat(denials, rest).toList(), true).provisional();
  }

  /// Returns the filters to which stored rights apply. A named queue belongs to no client.
  static List<String> affectedBy(Collection<SubscriptionFilter> subscriptions) {
    return subscriptions.stream()
        .filter(subscription -> subscription.kind() != SubscriptionFilter.Kind.QUEUE)
        .map(SubscriptionFilter::filter)
        .toList();
  }

  private static String login(Client client, @Nullable String storedName, boolean hasAddress) {
    String username = client.username();
    if (username != null && !username.equals(storedName)) {
      return TOKEN;
    }
    boolean isStored = username != null && client.grant().ofStoredUser();
    Mount mount = client.mount();
    String commonName = client.commonName();
    List<String> fields = new ArrayList<>();
    fields.add(username == null ? ANONYMOUS : isStored ? STORED_USER : OTHER_USER);
    fields.add(client.listener());
    fields.add(mount == null ? "" : mount.prefix());
    fields.add(
        hasAddress
                && client.address() instanceof InetSocketAddress internet
                && internet.getAddress() != null
            ? internet.getAddress().getHostAddress()
            : "");
    fields.add(
        commonName == null
            ? ""
            : commonName.equals(username) ? SAME_AS_USER : NAME_FOLLOWS + commonName);
    fields.addAll(new TreeSet<>(isStored ? Groups.of(client.certificate()) : client.groups()));
    return fields.stream().anyMatch(field -> field.contains(SEPARATOR))
        ? TOKEN
        : String.join(SEPARATOR, fields);
  }

  /// Returns the rights that a session has under the current rules, if its client logs in as it did
  /// last time. They are provisional if that login is not known well enough.
  ///
  /// @param rules the general access rules, or null if there are none
  /// @param storedGroups returns the groups of a user in the store
  /// @param mayBringRules whether a login can bring rules that replace the general ones
  public static SessionRights reviewed(
      KeptState.Reader session,
      @Nullable Rules rules,
      Function<String, List<String>> storedGroups,
      boolean mayBringRules) {
    String login = session.rights().login();
    if (login.equals(OWN_RULES) || login.equals(SessionRights.PROVISIONAL + OWN_RULES)) {
      return session.rights();
    }
    if (rules == null) {
      return session.rights().unlimited();
    }
    if (login.isEmpty() || session.rights().isProvisional()) {
      return estimated(session, rules, mayBringRules);
    }
    List<String> fields = List.of(login.split(SEPARATOR, -1));
    String kind = fields.getFirst();
    SessionUser user = session.user();
    String username =
        kind.equals(ANONYMOUS) || user == null || !user.isOwner() ? null : user.name();
    if (fields.size() < GROUPS_AT || (username == null && !kind.equals(ANONYMOUS))) {
      return session.rights().unlimited();
    }
    Set<String> groups = new HashSet<>(fields.subList(GROUPS_AT, fields.size()));
    if (username != null && kind.equals(STORED_USER)) {
      groups.addAll(storedGroups.apply(username));
    }
    InetAddress address = fields.get(3).isEmpty() ? null : Loopback.literal(fields.get(3));
    var client =
        new Client(
            session.clientId(),
            username,
            ProtocolVersion.MQTT_5,
            address == null
                ? InetSocketAddress.createUnresolved("unknown", 0)
                : new InetSocketAddress(address, 0),
            null,
            fields.get(1),
            false,
            new Grant(Long.MAX_VALUE, null, groups, Grant.Origin.ELSEWHERE),
            false,
            null,
            fields.get(2).isEmpty() ? null : new Mount(fields.get(2)),
            false);
    String name = fields.get(4);
    String commonName =
        name.isEmpty() ? null : name.equals(SAME_AS_USER) ? username : name.substring(1);
    return rules.rightsOf(login, client, commonName, session.filters());
  }

  /// Returns what any login with the session's client ID could read. If that depends on the login,
  /// and the last connection was denied something, the rights of that connection stay instead.
  /// Otherwise, one rule for an administrator would let every such session block all topics.
  private static SessionRights estimated(
      KeptState.Reader session, Rules rules, boolean mayBringRules) {
    SessionRights before = session.rights();
    boolean isUnknown = before.login().isEmpty() || before.login().equals(UNKNOWN);
    if (isUnknown && mayBringRules) {
      return before.unlimited();
    }
    PossibleRights.Bound bound = rules.possibleRights().of(session.clientId(), session.filters());
    if (before.isLimited() && !isUnknown && !before.login().equals(UNKNOWN_WITHOUT_RULES)) {
      return bound.isExact()
          ? new SessionRights(before.login(), bound.rules(), bound.deniesOthers())
          : before;
    }
    return bound.deniesOthers()
        ? new SessionRights(isUnknown ? UNKNOWN : UNKNOWN_WITHOUT_RULES, bound.rules(), true)
        : before.unlimited();
  }
}
