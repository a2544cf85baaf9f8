package io.relais.broker.access;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The current access rules, and the policies besides them. All of them must allow something. They
/// can change while clients are connected; call [#forClient] again then. If a client's login came
/// with its own rules, they replace the general ones, except for whether it may connect.
///
/// Owner: its lock for changes. Any thread may ask.
public final class LivePolicy implements Policy {
  /// @param rules what the rules of a login replace
  /// @param rest all of `others` in one
  private record Now(Policy rules, List<NamedPolicy> others, Policy rest) {
    Policy rulesFor(Client client) {
      return Objects.requireNonNullElse(client.grant().rules(), rules);
    }
  }

  private Policy rules = OPEN;
  private Policy ofHost;
  private List<NamedPolicy> ofPlugins = List.of();
  private volatile Now now;

  /// @param hostPolicy that of the program that embeds the node
  public LivePolicy(Policy hostPolicy) {
    this.ofHost = hostPolicy;
    now = combine(rules, hostPolicy, ofPlugins);
  }

  /// Replaces the policy of the program that embeds the node.
  public synchronized void set(Policy policy) {
    ofHost = policy;
    now = combine(rules, ofHost, ofPlugins);
  }

  public synchronized void setRules(Rules next) {
    rules = next;
    now = combine(rules, ofHost, ofPlugins);
  }

  public synchronized void setOfPlugins(List<NamedPolicy> policies) {
    ofPlugins = List.copyOf(policies);
    now = combine(rules, ofHost, ofPlugins);
  }

  public synchronized void add(NamedPolicy policy) {
    setOfPlugins(Stream.concat(ofPlugins.stream(), Stream.of(policy)).toList());
  }

  /// Without access rules, the policy of the host also decides who may read `$SYS`.
  private static Now combine(Policy rules, Policy hostPolicy, List<NamedPolicy> pluginPolicies) {
    boolean hasRules = rules instanceof Rules ruleSet && !ruleSet.rules().isEmpty();
    Policy general =
        hasRules || hostPolicy == OPEN ? rules : hostPolicy instanceof Rules ? hostPolicy : OPEN;
    List<NamedPolicy> others = new ArrayList<>(pluginPolicies);
    if (hostPolicy != OPEN && hostPolicy != general) {
      others.addFirst(new NamedPolicy("the application's policy", new GuardedPolicy(hostPolicy)));
    }
    return new Now(
        general,
        List.copyOf(others),
        others.stream().map(NamedPolicy::policy).reduce(OPEN, BothPolicies::of));
  }

  private Policy of(Client client) {
    Now all = now;
    return BothPolicies.of(all.rulesFor(client), all.rest);
  }

  /// The rules for a client; null if no decision comes from rules.
  public @Nullable Rules rules(Client client) {
    return now.rulesFor(client) instanceof Rules ruleSet ? ruleSet : null;
  }

  /// The policies besides the rules, in the order in which they are asked.
  public List<NamedPolicy> others() {
    return now.others;
  }

  /// [#forClient] in its two parts, which can be asked apart.
  public record Parts(Policy rules, Policy others) {
    public Policy both() {
      return BothPolicies.of(rules, others);
    }
  }

  public Parts partsFor(Client client) {
    Now all = now;
    return new Parts(all.rulesFor(client).forClient(client), all.rest.forClient(client));
  }

  private Policy general() {
    Now all = now;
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
