package io.relais.broker.settings;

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
    FinalTopicFilter.check(filter, violations, "share|exclusive|delayed");
    violations.throwIfAny();
  }
}
