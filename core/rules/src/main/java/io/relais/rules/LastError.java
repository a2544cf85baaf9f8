package io.relais.rules;

import java.time.Instant;

/// The most recent error of a data rule or a sink.
public record LastError(String message, Instant at) {
  public static LastError now(String message) {
    return new LastError(message, Instant.now());
  }
}
