package io.relais.api;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// A listener for MQTT.
///
/// @param transport `tcp`, `tls`, `websocket`, `secure-websocket` or `unix`
/// @param bind as configured
/// @param address with the port that it has
/// @param allowLocalAnonymous whether clients on loopback need no user name
/// @param connections that came by it and are open, also those whose client is not known yet
/// @param certificate null without TLS
/// @param hosts if it listens on all addresses: those that devices can use, the most likely first
public record Listener(
    String name,
    String transport,
    String bind,
    String address,
    boolean allowAnonymous,
    boolean allowLocalAnonymous,
    int connections,
    @Nullable Certificate certificate,
    @Nullable List<String> hosts,
    String node) {}
