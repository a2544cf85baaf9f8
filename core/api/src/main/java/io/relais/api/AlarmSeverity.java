package io.relais.api;

import com.fasterxml.jackson.annotation.JsonProperty;

/// How serious an [Alarm] is.
public enum AlarmSeverity {
  /// Something will fail unless an operator acts.
  @JsonProperty("warning")
  WARNING,
  /// Something is failing now.
  @JsonProperty("critical")
  CRITICAL
}
