package io.relais.server.config;

import io.relais.broker.released.Conversion;
import io.relais.connectors.kafka.Kafka;
import io.relais.connectors.message.Packing;
import io.relais.spi.Sink;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The settings that sinks had in release ee8dce79. A setting that does not apply to the sink's
/// type is null.
public interface SinkConfiguration {
  String type();

  Sink.Settings settings();

  default String url() {
    return ReleasedKeys.require(settings(), "url", String.class);
  }

  default int version() {
    return ReleasedKeys.getOr(settings(), "version", Integer.class, 1);
  }

  default @Nullable String database() {
    return ReleasedKeys.get(settings(), "database", String.class);
  }

  default @Nullable String schema() {
    return ReleasedKeys.get(settings(), "schema", String.class);
  }

  default @Nullable String org() {
    return ReleasedKeys.get(settings(), "org", String.class);
  }

  default @Nullable String bucket() {
    return ReleasedKeys.get(settings(), "bucket", String.class);
  }

  default @Nullable String topic() {
    return ReleasedKeys.get(settings(), "topic", String.class);
  }

  default @Nullable String exchange() {
    return ReleasedKeys.get(settings(), "exchange", String.class);
  }

  default @Nullable String queue() {
    return ReleasedKeys.get(settings(), "queue", String.class);
  }

  default @Nullable String stream() {
    return ReleasedKeys.get(settings(), "stream", String.class);
  }

  default @Nullable String key() {
    return ReleasedKeys.get(settings(), "key", String.class);
  }

  default @Nullable String partition() {
    return ReleasedKeys.get(settings(), "partition", String.class);
  }

  default @Nullable Packing format() {
    return ReleasedKeys.get(settings(), "format", Packing.class);
  }

  default long maxLength() {
    return ReleasedKeys.getOr(settings(), "maxLength", Long.class, 0L);
  }

  default Kafka.@Nullable Sasl sasl() {
    return ReleasedKeys.get(settings(), "sasl", Kafka.Sasl.class);
  }

  default @Nullable String username() {
    return ReleasedKeys.get(settings(), "username", String.class);
  }

  default @Nullable String password() {
    return ReleasedKeys.get(settings(), "password", String.class);
  }

  default @Nullable Path passwordFile() {
    return ReleasedKeys.get(settings(), "passwordFile", Path.class);
  }

  default @Nullable String token() {
    return ReleasedKeys.get(settings(), "token", String.class);
  }

  default @Nullable Path tokenFile() {
    return ReleasedKeys.get(settings(), "tokenFile", Path.class);
  }

  default List<WebhookHeaderConfiguration> headers() {
    return Conversion.each(
        WebhookHeaderConfiguration.class,
        ReleasedKeys.getOr(settings(), "headers", List.class, List.of()));
  }

  int batchPoints();

  Duration batchTime();

  default Duration timeout() {
    return ReleasedKeys.require(settings(), "timeout", Duration.class);
  }

  default @Nullable Path ca() {
    return ReleasedKeys.get(settings(), "ca", Path.class);
  }

  default @Nullable Path certificate() {
    return ReleasedKeys.get(settings(), "certificate", Path.class);
  }

  default @Nullable Path certificateKey() {
    return ReleasedKeys.get(settings(), "certificateKey", Path.class);
  }

  default boolean insecure() {
    return ReleasedKeys.getOr(settings(), "insecure", Boolean.class, false);
  }

  default Sink.Settings destination() {
    return settings();
  }
}
