package io.relais.node.extension;

import io.relais.broker.access.Client;
import io.relais.broker.access.Interception;
import io.relais.broker.limit.MessageLimits;
import io.relais.connectors.Remote;
import io.relais.protocol.DelayedTopic;
import io.relais.protocol.ReasonCode;
import io.relais.protocol.Topics;
import io.relais.spi.Interceptor;
import io.relais.storage.Message;
import io.relais.storage.PublishedMessages;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// Passes a message through each [Interceptor] whose filter matches it, in order. For a delayed
/// message, interceptors see the topic to which it will be published.
record InterceptorChain(List<Link> links, Duration limit, Supplier<NodeBroker> broker)
    implements Interception {
  record Link(Interceptor interceptor, String filter, PluginGuard guard) {}

  @Override
  public boolean wants(String topic) {
    return next(0, topic) < links.size();
  }

  private int next(int from, String topic) {
    String targetTopic = DelayedTopic.inner(topic);
    int at = from;
    while (at < links.size() && !Topics.matches(links.get(at).filter, targetTopic)) {
      at++;
    }
    return at;
  }

  @Override
  public void intercept(
      Client client, Message message, int payloadBytesMax, Consumer<Result> callback) {
    pass(0, client, message, payloadBytesMax, callback);
  }

  private void pass(
      int from, Client client, Message message, int payloadBytesMax, Consumer<Result> callback) {
    int at = next(from, message.topic());
    if (at == links.size()) {
      callback.accept(new Passed(message));
      return;
    }
    Link link = links.get(at);
    link.guard
        .call(
            link.interceptor,
            "intercept",
            limit,
            () -> changed(link.interceptor, client, message, payloadBytesMax),
            Interceptor.Refusal.class)
        .whenComplete(
            (changed, failure) -> {
              if (failure == null) {
                pass(at + 1, client, changed, payloadBytesMax, callback);
              } else if (failure instanceof Interceptor.Refusal) {
                callback.accept(
                    new Refused(
                        ReasonCode.IMPLEMENTATION_SPECIFIC_ERROR,
                        Remote.oneLine(String.valueOf(failure.getMessage()))));
              } else { // do not reveal the exception to the client
                callback.accept(new Failed("the plugin %s failed".formatted(link.guard.name())));
              }
            });
  }

  private Message changed(
      Interceptor interceptor, Client client, Message message, int payloadBytesMax)
      throws Exception {
    String targetTopic = DelayedTopic.inner(message.topic());
    long now = broker.get().nowMillis();
    var given = PublishedMessages.toSpi(message, now).withTopic(targetTopic);
    var result =
        Objects.requireNonNull(
            interceptor.intercept(new PluginClient(client, broker.get()), given),
            "it returned null");
    if (result == given) {
      return message;
    }
    if (!result.topic().equals(targetTopic)
        && (result.topic().startsWith("$") || !Topics.isPortable(result.topic()))) {
      throw new IllegalArgumentException(
          "The new topic begins with $, or contains control characters");
    }
    String delay = message.topic().substring(0, message.topic().length() - targetTopic.length());
    Message changed =
        PublishedMessages.fromSpi(
            result.withTopic(delay + result.topic()).withQos(message.qos()), message, now);
    MessageLimits limits = broker.get().limits();
    if (payloadBytesMax != limits.payloadBytes()) {
      limits = limits.withPayload(payloadBytesMax, "listeners[].payload-bytes");
    }
    NodeBroker.require(limits.check(changed));
    return changed;
  }
}
