package io.relais.node.config;

import io.relais.protocol.Topics;
import io.relais.runtime.settings.NewKey;
import io.relais.spi.Key;
import io.relais.spi.Violations;

/// An entry of the `queues` section: a queue that clients consume from with a `$queue/`
/// subscription.

public record QueueConfiguration(
    @Key("Topic filter. The queue stores matching QoS 1 and 2 messages.") String filter,
    @Key(
            value =
                "Lets clients also consume the queue by subscribing to `$share/NAME/FILTER`, for [libraries](queues.md#client-libraries) that do not understand `$queue`.",
            defaultValue = "false")
        @NewKey(7)
        boolean share) {

  public QueueConfiguration {
    Violations violations = new Violations();
    checkFilter(violations, filter);
    violations.throwIfAny();
  }

  /// Validates the topic filter of an entry in the `queues` or `streams` section.
  static void checkFilter(Violations violations, String filter) {
    String problem = Topics.problemWithFilter(filter);
    violations.require(problem == null, "filter", "is not a topic filter: " + problem);
    violations.require(
        !filter.startsWith("$"), "filter", "begins with $; use a plain filter, like jobs/#");
    violations.require(filter.length() <= 400, "filter", "has more than 400 characters");
  }
}
