package io.relais.plugins.rabbitmq;

import io.relais.cluster.log.LogServer;
import io.relais.connectors.LogKeys;
import io.relais.connectors.Remote;
import io.relais.spi.Embedded;
import io.relais.spi.Key;
import io.relais.spi.Violations;
import io.relais.spi.toolkit.ConnectionKeys;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// The settings of a RabbitMQ stream queue that stores a cluster's log.
public record RabbitMqLogSettings(
    @Key(
            value = "Address of the server: `amqp://HOST:PORT`, or `amqps://` for TLS.",
            example = "amqp://127.0.0.1:5672")
        String url,
    @Key(value = "RabbitMQ stream queue.", defaultValue = "relais-log") String queue,
    @Key(ConnectionKeys.USERNAME) @Nullable String username,
    @Embedded ConnectionKeys access,
    @Key(value = LogKeys.TIMEOUT, defaultValue = "5s") Duration timeout)
    implements LogServer.Settings {
  public RabbitMqLogSettings {
    var violations = new Violations();
    LogKeys.check(access, violations, RabbitMq::url);
    access.checkUsername(violations);
    violations.text("queue", queue);

    violations.throwIfAny();
  }

  @Override
  public LogServer server() {
    return new RabbitMqLog(Remote.of(access, RabbitMq::url), queue);
  }

  @Override
  public String toString() {
    return "RabbitMqLogSettings[%s]".formatted(url);
  }
}
