package io.relais.cli;

/// Thrown when a command fails. The message is a complete sentence for the user, without the final
/// period.
final class CommandFailedException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  CommandFailedException(String message) {
    super(message);
  }
}
