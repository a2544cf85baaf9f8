package io.relais.server.config;

/// What is logged.
public record LogConfiguration(
    @Key(value = "Least severe level in the log.", standard = "info") LogLevel level,
    @Key(
            value =
                "Logs a warning when a client cannot connect, with the reason. At most 20 a minute. `--lan` turns this on.",
            standard = "false")
        boolean refusals) {}
