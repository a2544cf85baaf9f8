package io.relais.lab;

/// The cluster has not done in time what the lab waits for.
final class Stuck extends Exception {
  private static final long serialVersionUID = 1;

  Stuck(String message) {
    super(message);
  }
}
