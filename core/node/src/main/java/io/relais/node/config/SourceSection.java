package io.relais.node.config;

import io.relais.protocol.Topics;
import io.relais.spi.Embedded;
import io.relais.spi.Key;
import io.relais.spi.Source;
import io.relais.spi.Violations;
import io.relais.spi.toolkit.Template;

/// An entry of `telemetry.sources`: an external source, such as a Kafka topic, whose records Relais
/// publishes as MQTT messages.
public record SourceSection(
    @Key("Source type.") String type,
    @Embedded Source.Settings settings,
    @Key(
            "MQTT topic of the messages. It can contain `{key}`, and the names of headers or fields, like `commands/{device}`.")
        String to,
    @Key(
            value = "QoS of the messages. With 0, Relais does not wait until they are stored.",
            defaultValue = "1")
        int qos,
    @Key(value = "Whether the messages are retained.", defaultValue = "false") boolean retain) {
  public SourceSection {
    var violations = new Violations();
    violations.parses("to", () -> new Template(to));
    violations.require(
        Topics.problemWithName(to) == null && !to.startsWith("$"),
        "to",
        "must be a topic without wildcards that does not begin with $, like commands/{key}");
    violations.range("qos", qos, 0, 2);
    violations.throwIfAny();
  }
}
