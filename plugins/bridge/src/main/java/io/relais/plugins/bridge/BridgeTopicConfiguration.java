package io.relais.plugins.bridge;

import io.relais.protocol.Topics;
import io.relais.spi.Key;
import io.relais.spi.Violations;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Topics that a bridge forwards, like a `topic` line in Mosquitto's configuration.
@NullMarked
public record BridgeTopicConfiguration(
    @Key(
            "Topic filter, appended to each prefix. If omitted, the two prefixes are used as complete topics.")
        @Nullable String filter,
    @Key(
            value = "`out` sends messages to the remote broker; `in` receives messages from it.",
            defaultValue = "out")
        Direction direction,
    @Key(
            value =
                "Maximum QoS on the bridge. Only QoS 1 and 2 messages are queued during an outage.",
            defaultValue = "1")
        int qos,
    @Key("Topic prefix on this broker, like `garage/`.") @Nullable String localPrefix,
    @Key("Topic prefix on the remote broker.") @Nullable String remotePrefix) {
  public enum Direction {
    OUT,
    IN,
    BOTH
  }

  public BridgeTopicConfiguration {
    Violations violations = new Violations();
    violations.range("qos", qos, 0, 2);
    check(violations, "local-prefix", text(localPrefix), text(filter));
    violations.throwIfAny();
    check(violations, "remote-prefix", text(remotePrefix), text(filter));
    violations.throwIfAny();
  }

  private static void check(Violations violations, String key, String prefix, String filter) {
    violations.require(
        prefix.matches("[^+#]*"),
        key,
        "contains a wildcard; wildcards are only allowed in the filter");
    String whole = prefix + filter;
    String problem =
        whole.matches("\\$(share|queue|replay|exclusive)/.*")
            ? "A bridge accepts only plain filters"
            : Topics.problemWithFilter(whole);
    violations.require(
        problem == null,
        "filter",
        "is '%s'%s. %s".formatted(whole, prefix.isEmpty() ? "" : " with its " + key, problem),
        key);
  }

  private static String text(@Nullable String given) {
    return Objects.requireNonNullElse(given, "");
  }
}
