package io.relais.plugins.rabbitmq;

import io.relais.connectors.Remote;
import io.relais.runtime.Clock;
import io.relais.runtime.settings.NewKey;
import io.relais.spi.Embedded;
import io.relais.spi.Key;
import io.relais.spi.Source;
import io.relais.spi.Violations;
import io.relais.spi.toolkit.ConnectionKeys;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// The settings of a source that publishes the messages of a RabbitMQ queue.
public record RabbitMqSourceSettings(
    @Key(
            value = "Address of the server: `amqp://HOST:PORT`, or `amqps://` for TLS.",
            example = "amqp://127.0.0.1:5672")
        String url,
    @Key("RabbitMQ queue.") String queue,
    @Key(Conversion.DOT) @NewKey(3) @Nullable String dot,
    @Key(ConnectionKeys.USERNAME) @Nullable String username,
    @Embedded ConnectionKeys access,
    @Key(value = ConnectionKeys.TIMEOUT, defaultValue = "30s") Duration timeout)
    implements Source.Settings {
  public RabbitMqSourceSettings {
    var violations = new Violations();
    access.check(violations, RabbitMq::url);
    access.checkUsername(violations);
    violations.text("queue", queue);

    Conversion.check(violations, dot);
    violations.throwIfAny();
  }

  @Override
  public String address() {
    return RabbitMq.url(url).toString();
  }

  @Override
  public Source open() {
    return new RabbitMqSource(
        Remote.of(access, RabbitMq::url), queue, new Conversion(dot), Clock.SYSTEM);
  }

  @Override
  public String toString() {
    return "RabbitMqSourceSettings[%s]".formatted(address());
  }
}
