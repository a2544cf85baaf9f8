package io.relais.rules.rule;

import static java.util.Objects.requireNonNullElse;

import io.relais.spi.Key;
import io.relais.spi.Violations;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// The `republish` section of a data rule.
public record RepublishConfiguration(
    @Key(
            "The new topic. It can contain named levels and fields, like `home/{room}`, as well as"
                + " `{topic}` and `{client}`.")
        String topic,
    @Key(
            value = "Whether to publish each value to its own subtopic of `topic`.",
            defaultValue = "false")
        boolean split,
    @Key("A JSONata expression for the new payload.") @Nullable String payload,
    @Key(value = "Whether to add the time of arrival as `received_at`.", defaultValue = "false")
        boolean addTime,
    @Key(value = "Whether to add the publisher as `client_id`.", defaultValue = "false")
        boolean addPublisher,
    @Key(
            value =
                "Whether to skip a message whose payload equals the previous payload on its topic.",
            defaultValue = "false")
        boolean onChange,
    @Key(
            value = "How long to skip further messages on a topic after one is republished.",
            defaultValue = "0s")
        Duration throttle,
    @Key(
            "Expiry interval of the new message, measured from arrival. Default: it expires with the original message.")
        @Nullable Duration expiry,
    @Key("QoS of the new message. Default: same as the original message.") @Nullable Integer qos,
    @Key("Whether the new message is retained. Default: same as the original message.")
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
