package io.relais.broker.settings;

import io.relais.spi.Key;

/// Server redirection of MQTT 5 (section 4.11).

public record RedirectConfiguration(
    @Key("Server to redirect clients to, as `HOST:PORT`.") HostPort to,
    @Key(
            value =
                "Tells clients that the redirect is permanent (reason code 0x9D instead of 0x9C).",
            defaultValue = "false")
        boolean permanent) {}
