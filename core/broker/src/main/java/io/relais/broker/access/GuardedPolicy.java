package io.relais.broker.access;

import static java.util.Objects.requireNonNull;

import io.relais.broker.access.Policy.Verdict;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Wraps an application's policy, and converts its exceptions to [Policy.Verdict#FAILED].
record GuardedPolicy(Policy policy) implements Policy {
  private static final Logger LOG = LoggerFactory.getLogger(GuardedPolicy.class);

  private static Verdict guard(Supplier<Verdict> query) {
    try {
      return requireNonNull(query.get(), "it returned null");
    } catch (RuntimeException e) {
      LOG.warn("The application's policy failed", e);
      return Verdict.FAILED;
    }
  }

  @Override
  public Verdict mayConnect(Client client, Consumer<Verdict> later) {
    return guard(() -> policy.mayConnect(client, later));
  }

  @Override
  public Verdict mayPublish(
      Client client, String topic, int qos, boolean retain, Consumer<Verdict> later) {
    return guard(() -> policy.mayPublish(client, topic, qos, retain, later));
  }

  @Override
  public Verdict maySubscribe(Client client, String filter, int qos, Consumer<Verdict> later) {
    return guard(() -> policy.maySubscribe(client, filter, qos, later));
  }

  @Override
  public Policy forClient(Client client) {
    return new GuardedPolicy(policy.forClient(client));
  }

  @Override
  public boolean isOpen() {
    return policy.isOpen();
  }

  @Override
  public boolean isStable() {
    return policy.isStable();
  }

  @Override
  public boolean checksDelivery(Client client, String filter) {
    return policy.checksDelivery(client, filter);
  }

  @Override
  public boolean mayReceive(Client client, String topic) {
    return policy.mayReceive(client, topic);
  }
}
