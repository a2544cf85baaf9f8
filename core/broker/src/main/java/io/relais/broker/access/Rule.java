package io.relais.broker.access;

import io.relais.protocol.SubscriptionFilter;
import io.relais.protocol.Topics;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// An access rule. It applies to a client if all its conditions are true, and to a topic if its
/// filter matches. A condition that is null matches any client.
///
/// @param filter the topic filter, in which `%u` stands for the user name and `%c` for the client
///   ID. Empty in a connect rule
/// @param username the user name, or an empty string to match only clients without a user name
/// @param clientId the client ID. In a connect rule, this is a [ClientIdPattern]
/// @param address an address or a range like `10.0.0.0/8`
/// @param certificateName the common name of the client certificate
/// @param group a group that the client must belong to
/// @param qosMax the rule applies only to publishing and subscribing up to this QoS
/// @param retain the rule applies only to publishing with this retain flag, or with either flag if
///   null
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
    /// The rule applies to both publishing and subscribing.
    ALL,
    /// The rule decides whether a client may connect with its client ID.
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

  /// Returns the problem with the filter of a rule, or null if there is none.
  ///
  /// @param filter the filter, or null if the rule has none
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

  boolean isConnectRule() {
    return action == Action.CONNECT;
  }

  /// Whether the rule applies to this client.
  ///
  /// @param commonName the common name of the client certificate
  /// @param groups the groups of the client
  boolean appliesTo(Client client, @Nullable String commonName, Set<String> groups) {
    return appliesToIdentity(client, commonName, groups)
        && appliesToAddress(client)
        && appliesToListener(client);
  }

  boolean appliesToIdentity(Client client, @Nullable String commonName, Set<String> groups) {
    return (username == null || username.equals(usernameOrEmpty(client)))
        && (clientId == null || matchesClientId(clientId, client))
        && (certificateName == null || certificateName.equals(commonName))
        && (group == null || groups.contains(group));
  }

  boolean appliesToAddress(Client client) {
    return address == null || address.contains(client.address());
  }

  boolean appliesToListener(Client client) {
    return listener == null || listener.equals(client.listener());
  }

  private boolean matchesClientId(String expected, Client client) {
    return isConnectRule()
        ? ClientIdPattern.matches(expected, client.ownId(), client.username())
        : expected.equals(client.ownId());
  }

  private static String usernameOrEmpty(Client client) {
    String name = client.username();
    return name == null ? "" : name;
  }
}
