package io.relais.api;

import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_NULL;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A telemetry rule, and up to 100 messages to try it on.
public record RuleSamples(RuleDefinition rule, List<Sample> messages) {
  /// @param encoding `text` (default) or `base64`
  public record Sample(
      String topic,
      String payload,
      @Nullable Encoding encoding,
      @JsonInclude(NON_NULL) @Nullable String contentType) {
    public Sample(String topic, String payload, @Nullable Encoding encoding) {
      this(topic, payload, encoding, null);
    }
  }
}
