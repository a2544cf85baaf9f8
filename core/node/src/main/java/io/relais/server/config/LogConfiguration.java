package io.relais.server.config;

import io.relais.spi.Key;

/// What is logged.

public record LogConfiguration(
    @Key(value = "Minimum level to log.", defaultValue = "info") LogLevel level,
    @Key("Log levels for individual components.") LogLevelsConfiguration levels,
    @Key(value = "Plain text, or one JSON object per line.", defaultValue = "text")
        LogFormat format,
    @Key(
            value =
                "Logs each connect and disconnect at the `info` level, with the same wording as mosquitto.",
            defaultValue = "false")
        boolean connections,
    @Key(
            value =
                "Logs a warning with the reason when a client cannot connect or Relais disconnects it."
                    + " At most 20 warnings of each kind per minute. `--lan` turns this on.",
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
