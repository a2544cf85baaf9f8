package io.relais.lab;

/// Thrown when the cluster does not complete an operation in time.
final class Stuck extends Exception {
  private static final long serialVersionUID = 1;

  Stuck(String message) {
    super(message);
  }
}
