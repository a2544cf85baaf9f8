package io.relais.benchmarks;

/// Thrown when the command line is invalid. The message says what would be valid.
final class UsageError extends RuntimeException {
  UsageError(String message) {
    super(message);
  }
}
