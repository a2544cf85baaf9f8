package io.relais.lab;

/// Thrown when the cluster does not complete an operation in time.
final class StuckException extends Exception {
  private static final long serialVersionUID = 1;

  StuckException(String message) {
    super(message);
  }
}
