package io.relais.features.telemetry.lines;

/// Thrown if a line is not valid line protocol. The message matches the message of InfluxDB 1.6, if
/// InfluxDB has one for the error.
public final class InvalidLineException extends Exception {
  private static final long serialVersionUID = 1;

  InvalidLineException(String reason) {
    super(reason, null, false, false);
  }
}
