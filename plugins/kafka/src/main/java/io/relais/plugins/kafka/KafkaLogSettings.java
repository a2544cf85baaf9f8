package io.relais.plugins.kafka;

import io.relais.cluster.log.LogServer;
import io.relais.connectors.RemoteKeys;
import io.relais.server.config.Embedded;
import io.relais.spi.Key;
import io.relais.spi.Violations;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// A topic in Kafka that keeps the log of a cluster.
public record KafkaLogSettings(
    @Key(
            value = "Address of the server: `kafka://HOST:PORT`, or `kafkas://` for TLS.",
            example = "kafka://127.0.0.1:9092")
        String url,
    @Key(value = "Topic in Kafka.", defaultValue = "relais-log") String topic,
    @Key(
            value = "Replication factor of the topic, 1 to 15. Use 1 only to try it out.",
            defaultValue = "3")
        int replicas,
    @Embedded KafkaKeys client,
    @Key(RemoteKeys.USERNAME) @Nullable String username,
    @Embedded RemoteKeys access,
    @Key(value = RemoteKeys.LOG_TIMEOUT, defaultValue = "5s") Duration timeout)
    implements LogServer.Settings {
  public KafkaLogSettings {
    var violations = new Violations();
    access.checkForLog(violations, Kafka::url);
    client.check(violations, access);
    Kafka.checkTopic(violations, topic);
    violations.range("replicas", replicas, 1, 15);
    violations.throwIfAny();
  }

  @Override
  public LogServer server() {
    return new KafkaLog(new Kafka(access.remote(Kafka::url), client), topic, replicas);
  }

  @Override
  public String toString() {
    return "KafkaLogSettings[%s]".formatted(url);
  }
}
