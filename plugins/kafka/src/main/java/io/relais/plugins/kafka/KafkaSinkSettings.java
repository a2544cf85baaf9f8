package io.relais.plugins.kafka;

import static java.util.Objects.requireNonNull;

import io.relais.runtime.settings.NewKey;
import io.relais.spi.Embedded;
import io.relais.spi.Key;
import io.relais.spi.Sink;
import io.relais.spi.Violations;
import io.relais.spi.toolkit.ConnectionKeys;
import io.relais.spi.toolkit.RecordFormat;
import io.relais.spi.toolkit.Template;
import io.relais.spi.toolkit.Toolkit;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.jspecify.annotations.Nullable;

/// The settings of a sink that writes to a Kafka topic.
@NewKey(2)
public record KafkaSinkSettings(
    @Key(
            value = "Address of the server: `kafka://HOST:PORT`, or `kafkas://` for TLS.",
            example = "kafka://127.0.0.1:9092")
        String url,
    @Key("Kafka topic.") String topic,
    @Key(
            value =
                "Record key. It can contain the rule's named topic levels, `{topic}`, `{client}` and `{rule}`.",
            defaultValue = "{topic}",
            example = "{topic}")
        String key,
    @Key(
            "Value that determines the partition, like `{site}`. A number selects that partition"
                + " directly. By default, the record key determines the partition.")
        @Nullable String partition,
    @Key(value = RecordFormat.MEANING, defaultValue = "message", example = "message")
        RecordFormat format,
    @Embedded KafkaKeys client,
    @Key(ConnectionKeys.USERNAME) @Nullable String username,
    @Embedded ConnectionKeys access,
    @Key(value = ConnectionKeys.TIMEOUT, defaultValue = "30s") Duration timeout)
    implements Sink.Settings {
  public KafkaSinkSettings {
    var violations = new Violations();
    access.check(violations, Kafka::parse);
    client.check(violations, access);
    Kafka.checkTopic(violations, topic);
    Template.check(violations, "key", key);
    Template.check(violations, "partition", partition);
    violations.throwIfAny();
  }

  Kafka kafka() {
    return new Kafka(access, client);
  }

  @Override
  public List<String> levels() {
    return Template.levels(key, partition);
  }

  @Override
  public String address() {
    return kafka().url() + " (" + topic + ")";
  }

  @Override
  public Sink open() {
    return new KafkaSink(this, Toolkit.get().clock());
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
        return "Kafka is reachable, but has no topic %s yet. Create it, unless Kafka creates topics automatically"
            .formatted(topic);
      }
      throw kafka().url().failure(e);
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
