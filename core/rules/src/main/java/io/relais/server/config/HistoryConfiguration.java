package io.relais.server.config;

import io.relais.telemetry.history.HistoryLimits;
import java.time.Duration;
import org.jspecify.annotations.NullMarked;

/// The settings under `telemetry.history`, which configure the node's history. The built-in history
/// supports all of them. If another implementation lacks a setting, that setting's accessor throws
/// `UnsupportedOperationException`.
@NullMarked
public interface HistoryConfiguration {
  default Duration retention() {
    throw unsupportedSetting("retention");
  }

  default int series() {
    throw unsupportedSetting("series");
  }

  default long memoryBytes() {
    throw unsupportedSetting("memoryBytes");
  }

  default Duration queryTimeout() {
    throw unsupportedSetting("queryTimeout");
  }

  default HistoryLimits limits() {
    return new HistoryLimits(retention(), series(), memoryBytes(), queryTimeout());
  }

  private UnsupportedOperationException unsupportedSetting(String name) {
    return new UnsupportedOperationException(getClass().getName() + " has no " + name);
  }
}
