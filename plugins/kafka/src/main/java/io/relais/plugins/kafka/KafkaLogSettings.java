package io.relais.plugins.kafka;

import io.relais.cluster.log.LogServer;
import io.relais.connectors.LogKeys;
import io.relais.spi.Embedded;
import io.relais.spi.Key;
import io.relais.spi.Violations;
import io.relais.spi.toolkit.ConnectionKeys;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// The settings of a Kafka topic that stores a cluster's log.
public record KafkaLogSettings(
    @Key(
            value = "Address of the server: `kafka://HOST:PORT`, or `kafkas://` for TLS.",
            example = "kafka://127.0.0.1:9092")
        String url,
    @Key(value = "Kafka topic.", defaultValue = "relais-log") String topic,
    @Key(
            value = "Replication factor of the topic, 1 to 15. Use 1 only for testing.",
            defaultValue = "3")
        int replicas,
    @Embedded KafkaKeys client,
    @Key(ConnectionKeys.USERNAME) @Nullable String username,
    @Embedded ConnectionKeys access,
    @Key(value = LogKeys.TIMEOUT, defaultValue = "5s") Duration timeout)
    implements LogServer.Settings {
  public KafkaLogSettings {
    var violations = new Violations();
    LogKeys.check(access, violations, Kafka::parse);
    client.check(violations, access);
    Kafka.checkTopic(violations, topic);
    violations.range("replicas", replicas, 1, 15);
    violations.throwIfAny();
  }

  @Override
  public LogServer server() {
    return new KafkaLog(new Kafka(access, client), topic, replicas);
  }

  @Override
  public String toString() {
    return "KafkaLogSettings[%s]".formatted(url);
  }
}
