package io.relais.broker.access;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The current access rules together with the other policies. An action is allowed only if all of
/// them allow it. They can change while clients are connected, and [#forClient] must then be called
/// again. If a client's login came with its own rules, those replace the general rules, except for
/// deciding whether the client may connect.
///
/// Owner: this object's lock guards changes. Any thread may query.
public final class LivePolicy implements Policy {
  /// @param rules the general access rules. They apply to each client whose login did not supply
  ///   its own rules
  /// @param rest all policies in `others`, combined into one
  private record Snapshot(Policy rules, List<NamedPolicy> others, Policy rest) {
    Policy rulesFor(Client client) {
      return Objects.requireNonNullElse(client.grant().rules(), rules);
    }
  }

  private Policy rules = OPEN;
  private Policy hostPolicy;
  private List<NamedPolicy> pluginPolicies = List.of();
  private volatile Snapshot now;
  private volatile boolean haveRulesChanged;

  /// @param hostPolicy the policy of the program that embeds the node
  public LivePolicy(Policy hostPolicy) {
    this.hostPolicy = hostPolicy;
    now = combine(rules, hostPolicy, pluginPolicies);
  }

  /// Replaces the policy of the program that embeds the node.
  public synchronized void set(Policy policy) {
    hostPolicy = policy;
    now = combine(rules, hostPolicy, pluginPolicies);
  }

  public synchronized void setRules(Rules next) {
    haveRulesChanged = rules != OPEN;
    rules = next;
    now = combine(rules, hostPolicy, pluginPolicies);
  }

  public synchronized void setOfPlugins(List<NamedPolicy> policies) {
    pluginPolicies = List.copyOf(policies);
    now = combine(rules, hostPolicy, pluginPolicies);
  }

  public synchronized void add(NamedPolicy policy) {
    setOfPlugins(Stream.concat(pluginPolicies.stream(), Stream.of(policy)).toList());
  }

  /// Combines the policies. If there are no access rules, the policy of the embedding program also
  /// decides who may read `$SYS`.
  private static Snapshot combine(
      Policy rules, Policy hostPolicy, List<NamedPolicy> pluginPolicies) {
    boolean hasRules = rules instanceof Rules ruleSet && !ruleSet.rules().isEmpty();
    Policy general =
        hasRules || hostPolicy == OPEN ? rules : hostPolicy instanceof Rules ? hostPolicy : OPEN;
    List<NamedPolicy> others = new ArrayList<>(pluginPolicies);
    if (hostPolicy != OPEN && hostPolicy != general) {
      others.addFirst(new NamedPolicy("the application's policy", new GuardedPolicy(hostPolicy)));
    }
    return new Snapshot(
        general,
        List.copyOf(others),
        others.stream().map(NamedPolicy::policy).reduce(OPEN, BothPolicies::of));
  }

  private Policy of(Client client) {
    Snapshot all = now;
    return BothPolicies.of(all.rulesFor(client), all.rest);
  }

  /// Returns the rules for a client, or null if no rules apply to it.
  public @Nullable Rules rules(Client client) {
    return now.rulesFor(client) instanceof Rules ruleSet ? ruleSet : null;
  }

  /// Returns the rules for all clients whose login has brought none, or null if there are none.
  public @Nullable Rules generalRules() {
    return now.rules instanceof Rules ruleSet ? ruleSet : null;
  }

  /// Whether the access rules have been replaced since the node started.
  public boolean haveRulesChanged() {
    return haveRulesChanged;
  }

  /// Whether a connect rule or the client's token binds the client ID to this client, so that the
  /// client gets the session even from another user.
  ///
  /// @param other the user who has the client ID now: empty for a nameless client, null if unknown
  public boolean bindsClientId(Client client, @Nullable String other) {
    return client.grant().binds(client.ownId(), other)
        || (now.rules instanceof Rules ruleSet && ruleSet.bindsClientId(client, other));
  }

  /// Returns the policies other than the access rules, in the order in which they are evaluated.
  public List<NamedPolicy> others() {
    return now.others;
  }

  /// One client's policy (see [#forClient]), split into the access rules and the other policies so
  /// that they can be queried separately.
  public record Parts(Policy rules, Policy others) {
    public Policy both() {
      return BothPolicies.of(rules, others);
    }
  }

  public Parts partsFor(Client client) {
    Snapshot all = now;
    return new Parts(all.rulesFor(client).forClient(client), all.rest.forClient(client));
  }

  private Policy general() {
    Snapshot all = now;
    return BothPolicies.of(all.rules, all.rest);
  }

  @Override
  public Policy forClient(Client client) {
    return partsFor(client).both();
  }

  @Override
  public Verdict mayConnect(Client client, Consumer<Verdict> later) {
    return general().mayConnect(client, later);
  }

  @Override
  public Verdict mayPublish(
      Client client, String topic, int qos, boolean retain, Consumer<Verdict> later) {
    return of(client).mayPublish(client, topic, qos, retain, later);
  }

  @Override
  public Verdict maySubscribe(Client client, String filter, int qos, Consumer<Verdict> later) {
    return of(client).maySubscribe(client, filter, qos, later);
  }

  @Override
  public boolean isOpen() {
    return general().isOpen();
  }

  @Override
  public boolean isStable() {
    return general().isStable();
  }

  @Override
  public boolean checksDelivery(Client client, String filter) {
    return of(client).checksDelivery(client, filter);
  }

  @Override
  public boolean mayReceive(Client client, String topic) {
    return of(client).mayReceive(client, topic);
  }
}
