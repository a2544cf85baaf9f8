package io.relais.plugins.rabbitmq;

import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ShutdownSignalException;
import io.relais.connectors.Remote;
import io.relais.runtime.settings.NewKey;
import io.relais.spi.Embedded;
import io.relais.spi.Key;
import io.relais.spi.Sink;
import io.relais.spi.Violations;
import io.relais.spi.toolkit.ConnectionKeys;
import io.relais.spi.toolkit.RecordFormat;
import io.relais.spi.toolkit.Template;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The settings of a sink that publishes to a RabbitMQ exchange or queue.
@NewKey(2)
public record RabbitMqSinkSettings(
    @Key(
            value = "Address of the server: `amqp://HOST:PORT`, or `amqps://` for TLS.",
            example = "amqp://127.0.0.1:5672")
        String url,
    @Key(
            value = "Exchange to publish to. Defaults to `amq.topic` unless `queue` is set.",
            example = "amq.topic")
        @Nullable String exchange,
    @Key(
            value =
                "Routing key. It can contain the rule's named topic levels, `{topic}`, `{client}` and"
                    + " `{rule}`. Defaults to `{topic}`.",
            example = "{topic}")
        @Nullable String key,
    @Key(
            value = "Queue to publish to. Use it instead of `exchange` and `key`.",
            example = "readings")
        @Nullable String queue,
    @Key(value = RecordFormat.MEANING, defaultValue = "message", example = "message")
        RecordFormat format,
    @Key(Conversion.DOT) @NewKey(3) @Nullable String dot,
    @Key(ConnectionKeys.USERNAME) @Nullable String username,
    @Embedded ConnectionKeys access,
    @Key(value = ConnectionKeys.TIMEOUT, defaultValue = "30s") Duration timeout)
    implements Sink.Settings {
  public RabbitMqSinkSettings {
    var violations = new Violations();
    access.check(violations, RabbitMq::url);
    access.checkUsername(violations);
    violations.text("queue", queue);
    violations.text("exchange", exchange);
    Template.check(violations, "key", key);
    violations.require(
        queue == null || exchange == null && key == null && queue.matches("[^{}]*"),
        "queue",
        "names one queue; to route messages, set exchange and key instead");
    Conversion.check(violations, dot);
    violations.throwIfAny();
  }

  Remote remote() {
    return Remote.of(access, RabbitMq::url);
  }

  /// Returns the exchange name. An empty name means the default exchange, where the routing key is
  /// a queue name.
  String exchangeName() {
    return queue == null ? Objects.requireNonNullElse(exchange, "amq.topic") : "";
  }

  Template routingKey() {
    return new Template(queue == null ? Objects.requireNonNullElse(key, "{topic}") : queue);
  }

  @Override
  public List<String> levels() {
    return Template.levels(key);
  }

  @Override
  public String address() {
    return remote().url() + " (" + (queue != null ? queue : exchangeName()) + ")";
  }

  @Override
  public Sink open() {
    return new RabbitMqSink(this);
  }

  @Override
  public String test() throws IOException {
    Connection connection = RabbitMq.connect(remote());
    try {
      if (queue != null) {
        connection.createChannel().queueDeclarePassive(queue);
      } else {
        connection.createChannel().exchangeDeclarePassive(exchangeName());
      }
      return "RabbitMQ %s has the %s"
          .formatted(
              connection.getServerProperties().get("version"),
              queue != null ? "queue " + queue : "exchange " + exchangeName());
    } catch (IOException | ShutdownSignalException e) {
      throw RabbitMq.failure(remote(), e);
    } finally {
      connection.abort(RabbitMq.CLOSE_MILLIS);
    }
  }

  @Override
  public String toString() {
    return "RabbitMqSinkSettings[%s]".formatted(address());
  }
}
