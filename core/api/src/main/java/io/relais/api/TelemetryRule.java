package io.relais.api;

import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_NULL;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.time.Instant;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A telemetry rule and its counters.
///
/// @param setIn where the rule is set, if the API cannot change it
/// @param received messages since the rule was created
/// @param written of these, the messages that all destinations have finished, without failed and
///   lost ones
/// @param failed messages that could not be read
/// @param backlog messages that the slowest destination has not written yet
/// @param lost messages that a destination has missed, because the backlog reached a limit
/// @param failures how many messages could not be read since the node started, by reason
/// @param lastError of reading or writing; null: none since the node started
/// @param republished messages that the rule has published; null: it does not republish
public record TelemetryRule(
    String name,
    RuleDefinition definition,
    @Nullable String setIn,
    long received,
    long written,
    long failed,
    long backlog,
    long backlogBytes,
    long lost,
    Map<String, Long> failures,
    @Nullable String lastError,
    @Nullable Instant lastErrorAt,
    @JsonInclude(NON_NULL) @Nullable Long republished) {
  public TelemetryRule(
      String name,
      RuleDefinition definition,
      @Nullable String setIn,
      long received,
      long written,
      long failed,
      long backlog,
      long backlogBytes,
      long lost,
      Map<String, Long> failures,
      @Nullable String lastError,
      @Nullable Instant lastErrorAt) {
    this(
        name,
        definition,
        setIn,
        received,
        written,
        failed,
        backlog,
        backlogBytes,
        lost,
        failures,
        lastError,
        lastErrorAt,
        null);
  }
}
