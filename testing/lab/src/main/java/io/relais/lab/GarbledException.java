package io.relais.lab;

import java.io.IOException;

/// A node has sent something that MQTT does not allow, or that nobody published.
final class GarbledException extends IOException {
  private static final long serialVersionUID = 1;

  GarbledException(String message) {
    super(message);
  }
}
