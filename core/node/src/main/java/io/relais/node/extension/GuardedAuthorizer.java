package io.relais.node.extension;

import io.relais.broker.access.Client;
import io.relais.broker.access.Policy;
import io.relais.protocol.DelayedTopic;
import io.relais.spi.Authorizer;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// Adapts a plugin's [Authorizer] to a policy. It always responds asynchronously.
record GuardedAuthorizer(
    Authorizer authorizer,
    boolean isStable,
    PluginGuard guard,
    Duration limit,
    Supplier<NodeBroker> broker)
    implements Policy {
  @Override
  public Verdict mayConnect(Client client, Consumer<Verdict> later) {
    return callPlugin(
        "mayConnect", () -> authorizer.mayConnect(new PluginClient(client, broker.get())), later);
  }

  @Override
  public Verdict mayPublish(
      Client client, String topic, int qos, boolean retain, Consumer<Verdict> later) {
    return callPlugin(
        "mayPublish",
        () ->
            authorizer.mayPublish(
                new PluginClient(client, broker.get()), DelayedTopic.inner(topic), qos, retain),
        later);
  }

  @Override
  public Verdict maySubscribe(Client client, String filter, int qos, Consumer<Verdict> later) {
    return callPlugin(
        "maySubscribe",
        () -> authorizer.maySubscribe(new PluginClient(client, broker.get()), filter, qos),
        later);
  }

  private Verdict callPlugin(String operation, Callable<Boolean> check, Consumer<Verdict> later) {
    guard
        .call(authorizer, operation, limit, check, Authorizer.TryLater.class)
        .whenComplete(
            (isAllowed, failure) ->
                later.accept(
                    failure != null ? Verdict.FAILED : isAllowed ? Verdict.ALLOW : Verdict.DENY));
    return Verdict.LATER;
  }
}
