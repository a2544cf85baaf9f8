package io.relais.api;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// A telemetry rule, and up to 100 messages to try it on.
public record RuleSamples(RuleDefinition rule, List<Sample> messages) {
  /// @param encoding `text` (default) or `base64`
  public record Sample(String topic, String payload, @Nullable Encoding encoding) {}
}
