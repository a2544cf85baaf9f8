package io.relais.server.config;

import io.relais.spi.Key;

/// What is logged.

public record LogConfiguration(
    @Key(value = "Least severe level in the log.", defaultValue = "info") LogLevel level,
    @Key("Other levels for single components.") LogLevelsConfiguration levels,
    @Key(value = "Plain lines, or one JSON object on each line.", defaultValue = "text")
        LogFormat format,
    @Key(
            value =
                "Logs each connect and disconnect at the level `info`, in the words of mosquitto.",
            defaultValue = "false")
        boolean connections,
    @Key(
            value =
                "Logs a warning when a client cannot connect or Relais disconnects it, with the reason. At most 20 of each kind a minute. `--lan` turns this on.",
            defaultValue = "false")
        boolean refusals) {
  /// As in release 5b12257.
  public LogConfiguration(LogLevel level) {
    this(
        level,
        new LogLevelsConfiguration(null, null, null, null, null, null, null, null),
        LogFormat.TEXT,
        false,
        false);
  }
}
