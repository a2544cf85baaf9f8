package io.relais.benchmarks;

/// Thrown when the command line is invalid. The message says what would be valid.
final class UsageException extends RuntimeException {
  UsageException(String message) {
    super(message);
  }
}
