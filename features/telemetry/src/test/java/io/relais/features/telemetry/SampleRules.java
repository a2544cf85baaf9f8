package io.relais.features.telemetry;

import io.relais.api.Json;
import io.relais.node.loader.ConfigurationLoader;
import io.relais.rules.rule.Rule;

/// Data rules for tests.
public final class SampleRules {
  private SampleRules() {}

  /// Returns a rule named `air` with the filter `air/{room}`.
  ///
  /// @param keys further settings of the rule, named as in the configuration, as JSON members with
  ///   single quotes
  public static Rule air(String keys) {
    String json = "{'filter': 'air/{room}', " + keys + "}";
    return ConfigurationLoader.rule("air", Json.MAPPER.readTree(json.replace('\'', '"')))
        .rule("air");
  }
}
