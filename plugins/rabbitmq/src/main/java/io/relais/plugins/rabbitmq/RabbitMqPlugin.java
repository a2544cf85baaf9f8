package io.relais.plugins.rabbitmq;

import io.relais.spi.Extension;
import io.relais.spi.Plugin;
import java.util.List;

/// RabbitMQ as a sink, as a source, or as the storage for a cluster's log.
public final class RabbitMqPlugin implements Plugin {
  @Override
  public String name() {
    return "rabbitmq";
  }

  @Override
  public List<Extension> extensions() {
    return List.of(
        new Extension("rabbitmq", "RabbitMQ", RabbitMqSinkSettings.class),
        new Extension("rabbitmq", "RabbitMQ", RabbitMqSourceSettings.class),
        new Extension("rabbitmq", "RabbitMQ", RabbitMqLogSettings.class));
  }
}
