package io.relais.plugins.kafka;

import io.relais.connectors.message.Start;
import io.relais.runtime.Clock;
import io.relais.spi.Embedded;
import io.relais.spi.Key;
import io.relais.spi.Source;
import io.relais.spi.Violations;
import io.relais.spi.toolkit.ConnectionKeys;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The settings of a source that publishes the records of a Kafka topic.
public record KafkaSourceSettings(
    @Key(
            value = "Address of the server: `kafka://HOST:PORT`, or `kafkas://` for TLS.",
            example = "kafka://127.0.0.1:9092")
        String url,
    @Key("Kafka topic.") String topic,
    @Key("Consumer group. Defaults to `relais-` followed by the source name.")
        @Nullable String group,
    @Key(value = "Where a new consumer group starts reading.", defaultValue = "latest") Start start,
    @Embedded KafkaKeys client,
    @Key(ConnectionKeys.USERNAME) @Nullable String username,
    @Embedded ConnectionKeys access,
    @Key(value = ConnectionKeys.TIMEOUT, defaultValue = "30s") Duration timeout)
    implements Source.Settings {
  public KafkaSourceSettings {
    var violations = new Violations();
    access.check(violations, Kafka::parse);
    client.check(violations, access);
    Kafka.checkTopic(violations, topic);
    violations.text("group", group);
    violations.throwIfAny();
  }

  @Override
  public String address() {
    return Kafka.parse(url).toString();
  }

  @Override
  public Source open() {
    return context ->
        new KafkaSource(
                new Kafka(access, client),
                topic,
                Objects.requireNonNullElse(group, "relais-" + context.name()),
                start == Start.EARLIEST,
                Clock.SYSTEM)
            .run(context);
  }

  @Override
  public String toString() {
    return "KafkaSourceSettings[%s]".formatted(address());
  }
}
