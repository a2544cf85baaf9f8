package io.relais.node.config;

import io.relais.runtime.settings.NewKey;
import io.relais.spi.Key;
import org.jspecify.annotations.Nullable;

/// The log levels of individual components. If a level is null, `log.level` applies.
public record LogLevelsConfiguration(
    @Key("Connections, sessions and messages. Default: `log.level`.") @Nullable LogLevel mqtt,
    @Key("Sockets, TLS and WebSocket. Default: `log.level`.") @Nullable LogLevel listeners,
    @Key("Passwords, tokens and authentication services. Default: `log.level`.")
        @Nullable LogLevel access,
    @Key("Webhooks. Default: `log.level`.") @Nullable LogLevel webhooks,
    @Key("The cluster and the store. Default: `log.level`.") @Nullable LogLevel cluster,
    @Key("Data rules, history and sinks. Default: `log.level`.") @Nullable LogLevel telemetry,
    @Key(
            "Bridges and sources. `debug` also enables logging in the Kafka, RabbitMQ and Redis client"
                + " libraries. Default: `log.level`.")
        @NewKey(2)
        @Nullable LogLevel connectors,
    @Key("The API and alarms. Default: `log.level`.") @Nullable LogLevel admin) {}
