package io.relais.node.config;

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
                "Logs a warning with the reason when a client cannot connect, is disconnected, or misses a message that is too large for it."
                    + " At most 20 warnings of each kind per minute. The default is `false` in embedded"
                    + " brokers.",
            defaultValue = "true")
        boolean refusals) {}
