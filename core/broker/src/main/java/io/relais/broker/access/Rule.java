package io.relais.broker.access;

import io.relais.protocol.SubscriptionFilter;
import io.relais.protocol.Topics;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// An access rule. It applies to a client if all its conditions are true, and to a topic if its
/// filter matches.
///
/// @param filter `%u` stands for the user name and `%c` for the client ID. Empty in a rule about
///   connecting
/// @param username empty: only clients without one; null: any client. Null also means any in the
///   next parameters
/// @param clientId in a rule about connecting, a [ClientIdPattern]
/// @param address an address or a range like `10.0.0.0/8`
/// @param certificateName the common name of the client certificate
/// @param group a group of the client
/// @param qosMax only for publishing and subscribing up to this QoS
/// @param retain only for publishing with this flag; null: both
/// @param listener the name of the listener that the client has connected to
public record Rule(
    Effect effect,
    Action action,
    String filter,
    @Nullable String username,
    @Nullable String clientId,
    @Nullable AddressRange address,
    @Nullable String certificateName,
    @Nullable String group,
    int qosMax,
    @Nullable Boolean retain,
    @Nullable String listener) {
  /// A rule for all listeners.
  public Rule(
      Effect effect,
      Action action,
      String filter,
      @Nullable String username,
      @Nullable String clientId,
      @Nullable AddressRange address,
      @Nullable String certificateName,
      @Nullable String group,
      int qosMax,
      @Nullable Boolean retain) {
    this(
        effect,
        action,
        filter,
        username,
        clientId,
        address,
        certificateName,
        group,
        qosMax,
        retain,
        null);
  }

  public enum Effect {
    ALLOW,
    DENY
  }

  public enum Action {
    PUBLISH,
    SUBSCRIBE,
    /// Publishing and subscribing.
    ALL,
    /// Using a client ID.
    CONNECT;

    boolean isPublish() {
      return this == PUBLISH || this == ALL;
    }

    boolean isSubscribe() {
      return this == SUBSCRIBE || this == ALL;
    }
  }

  /// A rule with only a filter.
  public static Rule of(Effect effect, Action action, String filter) {
    return new Rule(effect, action, filter, null, null, null, null, null, 2, null);
  }

  /// The problem with the filter of a rule, or null.
  ///
  /// @param filter null: the rule has none
  public static @Nullable String problemWithFilter(Action action, @Nullable String filter) {
    if (action == Action.CONNECT) {
      return filter == null ? null : "cannot be used in a connect rule; leave it out";
    }
    return filter == null ? "is missing" : problemWithFilter(filter);
  }

  /// The problem with a filter, or null.
  public static @Nullable String problemWithFilter(String filter) {
    String problem = Topics.problemWithFilter(filter);
    if (problem != null) {
      return problem;
    }
    return SubscriptionFilter.hasPrefix(filter) || filter.startsWith("$delayed/")
        ? "leave out $share/<group>/, $queue/<name>/, $replay/<from>/, $exclusive/ and"
            + " $delayed/<seconds>/, because Relais ignores them when it compares topics"
        : null;
  }

  /// The problem with the client ID of a rule, or null.
  public static @Nullable String problemWithClientId(Action action, @Nullable String clientId) {
    return action == Action.CONNECT && clientId != null ? ClientIdPattern.problem(clientId) : null;
  }

  /// Whether it names a listener, or has `%u` or `%c` within a level. The second release would
  /// misread it.
  public boolean isNewKind() {
    return listener != null
        || Stream.of(filter.split("/"))
            .anyMatch(level -> level.length() > 2 && FilterPattern.namesClients(level));
  }

  boolean isAboutConnecting() {
    return action == Action.CONNECT;
  }

  /// Whether the rule applies to this client.
  ///
  /// @param commonName the common name of the client certificate
  /// @param groups the groups of the client
  boolean isAbout(Client client, @Nullable String commonName, Set<String> groups) {
    return (username == null || username.equals(named(client)))
        && (clientId == null || isAboutId(clientId, client))
        && (address == null || address.contains(client.address()))
        && (certificateName == null || certificateName.equals(commonName))
        && (group == null || groups.contains(group))
        && (listener == null || listener.equals(client.listener()));
  }

  private boolean isAboutId(String expected, Client client) {
    return isAboutConnecting()
        ? ClientIdPattern.matches(expected, client.ownId(), client.username())
        : expected.equals(client.ownId());
  }

  private static String named(Client client) {
    String name = client.username();
    return name == null ? "" : name;
  }
}
