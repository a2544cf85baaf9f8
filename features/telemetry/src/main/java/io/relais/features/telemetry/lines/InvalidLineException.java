package io.relais.features.telemetry.lines;

/// A line is not valid line protocol. The message is the one of InfluxDB 1.6, where that has one.
public final class InvalidLineException extends Exception {
  private static final long serialVersionUID = 1;

  InvalidLineException(String reason) {
    super(reason, null, false, false);
  }
}
