package io.relais.server.config;

import io.relais.cluster.log.LogServer;
import io.relais.connectors.kafka.Kafka;
import io.relais.spi.Embedded;
import io.relais.spi.Key;
import io.relais.spi.SetBy;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// The external server that stores the log of a cluster.
public record ClusterLogConfiguration(
    @Key(value = "Server type.", setBy = SetBy.FILE) String type,
    @Embedded(fileOnly = true) LogServer.Settings settings) {
  private record Keys(
      String url,
      @Nullable String topic,
      @Nullable String queue,
      @Nullable String stream,
      @Nullable Integer replicas,
      Kafka.@Nullable Sasl sasl,
      @Nullable String username,
      RemoteKeys access,
      Duration timeout) {}

  /// Kept for compatibility with release ee8dce79, as are the methods below. A setting that does
  /// not apply to the server type is null.
  public ClusterLogConfiguration(
      ServerType type,
      String url,
      @Nullable String topic,
      @Nullable String queue,
      @Nullable String stream,
      @Nullable Integer replicas,
      Kafka.@Nullable Sasl sasl,
      @Nullable String username,
      RemoteKeys access,
      Duration timeout) {
    this(
        Spelling.kebab(type),
        ReleasedKeys.ofPlugin(
            LogServer.Settings.class,
            Spelling.kebab(type),
            new Keys(url, topic, queue, stream, replicas, sasl, username, access, timeout)));
  }

  public LogServer server() {
    return settings.server();
  }

  public String url() {
    return ReleasedKeys.require(settings(), "url", String.class);
  }

  public @Nullable String topic() {
    return ReleasedKeys.get(settings(), "topic", String.class);
  }

  public @Nullable String queue() {
    return ReleasedKeys.get(settings(), "queue", String.class);
  }

  public @Nullable String stream() {
    return ReleasedKeys.get(settings(), "stream", String.class);
  }

  public @Nullable Integer replicas() {
    return ReleasedKeys.get(settings(), "replicas", Integer.class);
  }

  public Kafka.@Nullable Sasl sasl() {
    return ReleasedKeys.get(settings(), "sasl", Kafka.Sasl.class);
  }

  public @Nullable String username() {
    return ReleasedKeys.get(settings(), "username", String.class);
  }

  public RemoteKeys access() {
    return ReleasedKeys.require(settings(), "access", RemoteKeys.class);
  }

  public Duration timeout() {
    return ReleasedKeys.require(settings(), "timeout", Duration.class);
  }
}
