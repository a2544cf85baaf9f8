package io.relais.broker.settings;

import io.relais.protocol.Topics;
import io.relais.spi.Violations;

/// Checks a setting's filter that is compared with topics as they are routed.
final class FinalTopicFilter {
  private FinalTopicFilter() {}

  /// @param prefixes the refused first levels without their `$`, separated by `|`
  static void check(String filter, Violations violations, String prefixes) {
    String problem = Topics.problemWithFilter(filter);
    violations.require(problem == null, "filter", "is '%s': %s".formatted(filter, problem));
    violations.require(
        !filter.matches("(?s)\\$(" + prefixes + ")/.*"),
        "filter",
        "is '%s'; leave out the prefix, because Relais compares the filter with final topics"
            .formatted(filter));
  }
}
