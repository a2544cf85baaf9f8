package io.relais.server.config;

import io.relais.connectors.Connector;
import io.relais.connectors.kafka.Kafka;
import io.relais.connectors.message.SourceConnector;
import io.relais.connectors.message.SourcePublisher;
import io.relais.spi.Source;
import io.relais.spi.toolkit.Template;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// The settings that an entry of `telemetry.sources` had in release ee8dce79. A setting that does
/// not apply to the source's type is null.
public interface SourceConfiguration {
  enum Start {
    EARLIEST,
    LATEST
  }

  String type();

  Source.Settings settings();

  default String url() {
    return ReleasedKeys.require(settings(), "url", String.class);
  }

  default @Nullable String topic() {
    return ReleasedKeys.get(settings(), "topic", String.class);
  }

  default @Nullable String queue() {
    return ReleasedKeys.get(settings(), "queue", String.class);
  }

  default @Nullable String stream() {
    return ReleasedKeys.get(settings(), "stream", String.class);
  }

  default @Nullable String group() {
    return ReleasedKeys.get(settings(), "group", String.class);
  }

  default @Nullable Start start() {
    return ReleasedKeys.get(settings(), "start", Start.class);
  }

  String to();

  int qos();

  boolean retain();

  default Kafka.@Nullable Sasl sasl() {
    return ReleasedKeys.get(settings(), "sasl", Kafka.Sasl.class);
  }

  default @Nullable String username() {
    return ReleasedKeys.get(settings(), "username", String.class);
  }

  default RemoteKeys access() {
    return ReleasedKeys.require(settings(), "access", RemoteKeys.class);
  }

  default Duration timeout() {
    return ReleasedKeys.require(settings(), "timeout", Duration.class);
  }

  /// @param name unused, because the message source, such as a Kafka consumer, is given its name
  ///   when it runs
  default Connector connector(String name) {
    return new SourceConnector(
        type(), settings(), new SourcePublisher(new Template(to()), qos(), retain()));
  }
}
