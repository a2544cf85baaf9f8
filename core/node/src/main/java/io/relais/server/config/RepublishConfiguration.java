package io.relais.server.config;

import static java.util.Objects.requireNonNullElse;

import io.relais.spi.Key;
import io.relais.spi.Violations;
import io.relais.telemetry.rule.TopicTemplate;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// The section `republish` of a data rule.
public record RepublishConfiguration(
    @Key(
            "The new topic. It can have named levels and fields, like `home/{room}`, and `{topic}` and `{client}`.")
        String topic,
    @Key(
            value = "Whether each value gets a topic of its own below that one.",
            defaultValue = "false")
        boolean split,
    @Key("A JSONata expression for the new payload.") @Nullable String payload,
    @Key(value = "Whether to add the time of arrival as `received_at`.", defaultValue = "false")
        boolean addTime,
    @Key(value = "Whether to add the publisher as `client_id`.", defaultValue = "false")
        boolean addPublisher,
    @Key(
            value = "Whether to leave out a payload that equals the last one on its topic.",
            defaultValue = "false")
        boolean onChange,
    @Key(
            value = "After a message, leave out others on its topic for this long.",
            defaultValue = "0s")
        Duration throttle,
    @Key("When the new message expires, from the arrival. Default: with the original.")
        @Nullable Duration expiry,
    @Key("QoS of the new message. Default: that of the original.") @Nullable Integer qos,
    @Key("Whether the new message is retained. Default: as the original.")
        @Nullable Boolean retain) {
  public RepublishConfiguration {
    var violations = new Violations();
    violations.parses("topic", () -> new TopicTemplate(topic));
    violations.range("throttle", throttle, Duration.ZERO, Duration.ofDays(365));
    if (expiry != null) {
      violations.range("expiry", expiry, Duration.ofSeconds(1), Duration.ofDays(3_650));
    }
    violations.range("qos", requireNonNullElse(qos, 0), 0, 2);
    violations.throwIfAny();
  }
}
