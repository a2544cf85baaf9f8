package io.relais.node.config;

import static java.util.Objects.requireNonNullElse;

import io.relais.rules.history.History;
import io.relais.rules.history.NoHistory;
import io.relais.rules.rule.Libraries;
import io.relais.rules.rule.NoLibraries;
import io.relais.rules.rule.Rule;
import io.relais.rules.rule.TelemetryRuleConfiguration;
import io.relais.runtime.settings.NewKey;
import io.relais.spi.Key;
import io.relais.spi.Units;
import io.relais.spi.Violations;
import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The `telemetry` section.
public record TelemetryConfiguration(
    @Key("The built-in storage for points.") History.@Nullable Settings history,
    @Key(
            "Size of the backlog for the history and the sinks, across all rules, above which Relais deletes the oldest messages. At least 1KiB. By default, a [full backlog](telemetry.md#the-backlog) refuses new messages instead.")
        @Nullable Long backlogBytes,
    @Key(
            value =
                "Age at which Relais deletes a message that still waits for the history or a sink. At least 1s.",
            defaultValue = "never")
        Duration backlogAge,
    @Key(
            "Databases and services that data rules can send points to. At most 16. See [sinks.md](sinks.md).")
        Map<String, SinkSection> sinks,
    @Key(
            "Kafka topics, RabbitMQ queues, Redis streams and other sources whose records Relais publishes as MQTT messages. At most 16. See [kafka-rabbitmq-redis.md](kafka-rabbitmq-redis.md).")
        @NewKey(2)
        Map<String, SourceSection> sources,
    @Key(
            "Data rules, which turn messages into points. The name of a rule is also the name of its measurement. At most 100. See [data-rules.md](data-rules.md).")
        Map<String, TelemetryRuleConfiguration> rules,
    @Key("Binary payloads, expressions and schemas in data rules.") @NewKey(3)
        @Nullable Libraries payloads) {

  private static final int SINKS_MAX = 16;
  private static final int SOURCES_MAX = 16;
  private static final int RULES_MAX = 100;

  public TelemetryConfiguration {
    sinks = Collections.unmodifiableMap(new TreeMap<>(sinks));
    rules = Collections.unmodifiableMap(new TreeMap<>(rules));
    sources = Collections.unmodifiableMap(new TreeMap<>(sources));
    Violations violations = new Violations();
    violations.entries("sources", sources.size(), SOURCES_MAX);
    checkLevels(sinks, rules, violations);
    if (backlogBytes != null) {
      violations.size("backlog-bytes", backlogBytes, 1 << 10, 1L << 50);
    }
    violations.range("backlog-age", backlogAge, Duration.ofSeconds(1), Units.NEVER);
    violations.entries("rules", rules.size(), RULES_MAX);
    violations.entries("sinks", sinks.size(), SINKS_MAX);
    for (String name : sinks.keySet()) {
      violations.require(
          !name.equalsIgnoreCase(Rule.HISTORY) && !name.equalsIgnoreCase("alarms"),
          "sinks." + name,
          "has a reserved name; choose another one");
    }
    Set<String> destinations = new TreeSet<>(sinks.keySet());
    if (history != null) {
      destinations.add(Rule.HISTORY);
    }
    rules.forEach(
        (name, rule) -> {
          violations.require(
              !(rule.database() && name.equalsIgnoreCase(Rule.DEFAULT_DATABASE)),
              "rules." + name,
              "is reserved, because InfluxDB clients see the other data rules as the database relais; choose another name");
          rule.check(
              requireNonNullElse(payloads, new NoLibraries()), "rules." + name + ".", violations);
          for (String to : rule.to()) {
            violations.require(
                destinations.contains(to),
                "rules." + name + ".to",
                to.equals(Rule.HISTORY)
                    ? "needs the history. " + NoHistory.MISSING
                    : "needs the sink '%s', which is not in this configuration; add the sink, or choose from: %s"
                        .formatted(to, String.join(", ", destinations)));
          }
        });
    violations.throwIfAny();
  }

  public Libraries libraries() {
    return requireNonNullElse(payloads, new NoLibraries());
  }

  private static void checkLevels(
      Map<String, SinkSection> sinks,
      Map<String, TelemetryRuleConfiguration> rules,
      Violations violations) {
    sinks.forEach(
        (to, sink) ->
            rules.forEach(
                (name, rule) -> {
                  for (String level : sink.settings().levels()) {
                    violations.require(
                        !rule.to().contains(to) || rule.filter().contains("{" + level + "}"),
                        "rules." + name + ".filter",
                        "has no level {%s}, which the sink '%s' uses".formatted(level, to));
                  }
                }));
  }
}
