package io.relais.broker.access;

import java.util.function.Consumer;

/// Allows only what both policies allow. The second policy is queried only if the first allows the
/// action.
record BothPolicies(Policy first, Policy second) implements Policy {
  private interface Query {
    Verdict applyTo(Policy policy, Consumer<Verdict> later);
  }

  static Policy of(Policy first, Policy second) {
    return second == OPEN ? first : first == OPEN ? second : new BothPolicies(first, second);
  }

  private Verdict evaluate(Query query, Consumer<Verdict> later) {
    Verdict verdict =
        query.applyTo(
            first,
            late -> {
              Verdict both = late == Verdict.ALLOW ? query.applyTo(second, later) : late;
              if (both != Verdict.LATER) {
                later.accept(both);
              }
            });
    return verdict == Verdict.ALLOW ? query.applyTo(second, later) : verdict;
  }

  @Override
  public Verdict mayConnect(Client client, Consumer<Verdict> later) {
    return evaluate((policy, callback) -> policy.mayConnect(client, callback), later);
  }

  @Override
  public Verdict mayPublish(
      Client client, String topic, int qos, boolean retain, Consumer<Verdict> later) {
    return evaluate(
        (policy, callback) -> policy.mayPublish(client, topic, qos, retain, callback), later);
  }

  @Override
  public Verdict maySubscribe(Client client, String filter, int qos, Consumer<Verdict> later) {
    return evaluate(
        (policy, callback) -> policy.maySubscribe(client, filter, qos, callback), later);
  }

  @Override
  public Policy forClient(Client client) {
    return new BothPolicies(first.forClient(client), second.forClient(client));
  }

  @Override
  public boolean isStable() {
    return (first.isOpen() || first.isStable()) && (second.isOpen() || second.isStable());
  }

  @Override
  public boolean checksDelivery(Client client, String filter) {
    return first.checksDelivery(client, filter) || second.checksDelivery(client, filter);
  }

  @Override
  public boolean mayReceive(Client client, String topic) {
    return first.mayReceive(client, topic) && second.mayReceive(client, topic);
  }
}
