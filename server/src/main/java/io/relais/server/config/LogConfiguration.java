package io.relais.server.config;

/// What is logged.
public record LogConfiguration(
    @Key(value = "Least severe level in the log.", standard = "info") LogLevel level,
    @Key("Other levels for single components.") LogLevelsConfiguration levels,
    @Key(value = "Plain lines, or one JSON object on each line.", standard = "text")
        LogFormat format,
    @Key(
            value =
                "Logs each connect and disconnect at the level `info`, in the words of mosquitto.",
            standard = "false")
        boolean connections,
    @Key(
            value =
                "Logs a warning when a client cannot connect, with the reason. At most 20 a minute. `--lan` turns this on.",
            standard = "false")
        boolean refusals) {}
