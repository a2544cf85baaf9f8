package io.relais.broker.settings;

import io.relais.protocol.Topics;
import io.relais.spi.Key;
import io.relais.spi.Violations;

/// The acknowledgement level for the topics that match a filter.
public record AcknowledgeTopics(
    @Key(
            "Topic filter, like `telemetry/#`. The acknowledgement of a `$delayed/` message always"
                + " waits for the store.")
        String filter,
    @Key("Acknowledgement level. Overrides the listener's level and `mqtt.acknowledge`.")
        AckLevel level) {
  public AcknowledgeTopics {
    Violations violations = new Violations();
    String problem = Topics.problemWithFilter(filter);
    violations.require(problem == null, "filter", "is '%s': %s".formatted(filter, problem));
    violations.require(
        !filter.matches("(?s)\\$(share|exclusive|delayed)/.*"),
        "filter",
        "is '%s'; leave out the prefix, because Relais compares the filter with final topics"
            .formatted(filter));
    violations.throwIfAny();
  }
}
