package io.relais.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// An MQTT listener on one node. Listed by `GET /api/v1/listeners`.
///
/// @param name The name used in access rules, logs and metrics. Unless a name is configured, it is
///   the listener's URL, such as `tcp://127.0.0.1:1883`.
/// @param transport The transport: `tcp`, `tls`, `websocket`, `secure-websocket` or `unix`.
/// @param bind The configured address as `HOST:PORT`, or the path of the Unix socket.
/// @param address The address that the listener is bound to, with the actual port even if port 0
///   was configured. For a Unix socket, its path.
/// @param allowAnonymous Whether the listener's `allow-anonymous` setting is on.
///   `allowLocalAnonymous` and `allowRemoteAnonymous` show which clients can connect without a user
///   name.
/// @param allowLocalAnonymous Whether clients that connect over loopback need no user name.
/// @param connections The number of open connections on this listener, including connections whose
///   client is not identified yet.
/// @param certificate The listener's TLS certificate. Null if the listener does not use TLS.
/// @param hosts The IP addresses of the machine that devices can connect to, with the most likely
///   address first. Null if the listener is not bound to all addresses.
/// @param node The node that runs the listener.
/// @param path The URL path of a WebSocket listener. Null if the listener does not use WebSocket,
///   or if `name` already ends with the path.
/// @param allowRemoteAnonymous Whether clients that connect from other machines or through a proxy
///   need no user name.
/// @param psk How the listener uses pre-shared keys: `identity-as-username` if a key replaces the
///   login, or `with-login` if clients also log in. Null if the listener has no pre-shared keys.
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
    String node,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String path,
    boolean allowRemoteAnonymous,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String psk) {}
