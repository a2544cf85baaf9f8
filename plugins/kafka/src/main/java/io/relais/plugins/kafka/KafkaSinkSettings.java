package io.relais.plugins.kafka;

import static java.util.Objects.requireNonNull;

import io.relais.connectors.RemoteKeys;
import io.relais.connectors.message.Envelope;
import io.relais.connectors.message.Packing;
import io.relais.connectors.message.Template;
import io.relais.server.config.Embedded;
import io.relais.server.config.NewKey;
import io.relais.spi.Key;
import io.relais.spi.Sink;
import io.relais.spi.Violations;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.jspecify.annotations.Nullable;

/// A topic in Kafka.
@NewKey(2)
public record KafkaSinkSettings(
    @Key(
            value = "Address of the server: `kafka://HOST:PORT`, or `kafkas://` for TLS.",
            example = "kafka://127.0.0.1:9092")
        String url,
    @Key("Topic in Kafka.") String topic,
    @Key(
            value =
                "Key of each record. It can contain the named levels of the rule, `{topic}`, `{client}` and `{rule}`.",
            defaultValue = "{topic}",
            example = "{topic}")
        String key,
    @Key(
            "What decides the partition, like `{site}`. A number names the partition. Without it, the key decides.")
        @Nullable String partition,
    @Key(value = Packing.MEANING, defaultValue = "message", example = "message") Packing format,
    @Embedded KafkaKeys client,
    @Key(RemoteKeys.USERNAME) @Nullable String username,
    @Embedded RemoteKeys access,
    @Key(value = RemoteKeys.TIMEOUT, defaultValue = "30s") Duration timeout)
    implements Sink.Settings {
  public KafkaSinkSettings {
    var violations = new Violations();
    access.check(violations, Kafka::url);
    client.check(violations, access);
    Kafka.checkTopic(violations, topic);
    Template.check(violations, "key", key);
    Template.check(violations, "partition", partition);
    violations.throwIfAny();
  }

  Kafka kafka() {
    return new Kafka(access.remote(Kafka::url), client);
  }

  @Override
  public List<String> levels() {
    return Envelope.levels(key, partition);
  }

  @Override
  public String address() {
    return kafka().remote().url() + " (" + topic + ")";
  }

  @Override
  public Sink open() {
    return new KafkaSink(this);
  }

  @Override
  public String test() throws IOException, InterruptedException {
    Admin admin = null;
    try {
      admin = kafka().admin();
      var found = admin.describeTopics(List.of(topic)).allTopicNames().get();
      return "Kafka has the topic %s (partitions: %d)"
          .formatted(topic, requireNonNull(found.get(topic)).partitions().size());
    } catch (ExecutionException | KafkaException e) {
      if (e.getCause() instanceof UnknownTopicOrPartitionException) {
        return "Kafka answers, but has no topic %s yet. Create it, unless Kafka creates topics by itself"
            .formatted(topic);
      }
      throw kafka().remote().failure(e);
    } finally {
      if (admin != null) {
        admin.close(Duration.ZERO);
      }
    }
  }

  @Override
  public String toString() {
    return "KafkaSinkSettings[%s]".formatted(address());
  }
}
