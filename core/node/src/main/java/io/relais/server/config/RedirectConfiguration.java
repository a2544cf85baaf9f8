package io.relais.server.config;

import io.relais.spi.Key;

/// Server redirection of MQTT 5 (section 4.11).

public record RedirectConfiguration(
    @Key("The other server, as `HOST:PORT`.") HostPort to,
    @Key(
            value =
                "Tells clients to remember the other server (reason code 0x9D instead of 0x9C).",
            defaultValue = "false")
        boolean permanent) {}
