package io.relais.telemetry.sink;

import java.io.IOException;

/// The settings of a database or service outside of Relais. Implementations are values: if two are
/// equal, a running sink continues.
public interface Destination {
  /// As in the configuration, like `influxdb`.
  String type();

  /// The address without secrets.
  String address();

  Sink open();

  /// Checks the address and the credentials without writing a point. Any thread that may wait.
  ///
  /// @return a sentence about what has answered
  /// @throws IOException with what is wrong
  String test() throws IOException, InterruptedException;
}
