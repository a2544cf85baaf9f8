package io.relais.node.config;

import io.relais.broker.listener.ProxyTls;
import io.relais.broker.listener.TlsRecords;
import io.relais.broker.settings.AckLevel;
import io.relais.broker.settings.HostPort;
import io.relais.broker.settings.LimitsConfiguration;
import io.relais.broker.settings.MqttConfiguration;
import io.relais.broker.settings.Transport;
import io.relais.runtime.settings.Applies;
import io.relais.runtime.settings.Derived;
import io.relais.runtime.settings.Effect;
import io.relais.runtime.settings.NewKey;
import io.relais.runtime.settings.Spelling;
import io.relais.spi.Key;
import io.relais.spi.SetBy;
import io.relais.spi.Violations;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One address where clients connect.
public record ListenerConfiguration(
    @Key(
            "Address as `HOST:PORT`. Use `[::1]:1883` for IPv6, and port 0 for any free port."
                + " `127.0.0.1` also listens on `::1`, and `0.0.0.0` on all IPv6 addresses. For the `unix`"
                + " transport, the path of the socket file.")
        String bind,
    @Key(value = "Transport protocol.", defaultValue = "tcp") Transport transport,
    @Key(value = "Accepts clients without a user name.")
        @Derived(
            "true on loopback addresses and unix sockets without the PROXY protocol, otherwise false")
        boolean allowAnonymous,
    @Key(
            value =
                "Accepts local clients without a user name, even if `allow-anonymous` is false. Has no effect with `proxy-protocol`. `--lan` turns this on.",
            defaultValue = "false")
        boolean allowLocalAnonymous,
    @Key(value = "URL path, for WebSocket transports.") @Derived("/mqtt for WebSocket transports")
        String path,
    @Key(
            value =
                "Maximum number of simultaneous connections. Relais closes excess connections immediately.",
            defaultValue = "1000000")
        @Applies(Effect.CONNECT)
        int maxConnections,
    @Key(
            value =
                "Maximum number of new connections per second. Relais closes excess connections"
                    + " immediately. `0`: no limit.",
            defaultValue = "0")
        @Applies(Effect.CONNECT)
        int connectionRate,
    @Key(
            value = "Maximum payload size on this listener. `0`: same as `limits.payload-bytes`.",
            defaultValue = "0")
        @Applies(Effect.CONNECT)
        int payloadBytes,
    @Key(
            "Total time allowed for the PROXY header, the WebSocket handshake and CONNECT. With TLS,"
                + " this timeout applies only until the ClientHello.")
        @Derived("10s, and 15s with TLS")
        @Applies(Effect.CONNECT)
        Duration connectTimeout,
    @Key(
            value =
                "Expects a PROXY protocol header (version 1 or 2) at the start of each connection.",
            defaultValue = "false")
        boolean proxyProtocol,
    @Key(
            value =
                "Proxies whose PROXY header and `X-Forwarded-For` Relais trusts, as addresses or"
                    + " networks. With `proxy-protocol`, Relais closes all other connections,"
                    + " and trusts loopback if this list is empty.",
            defaultValue = "")
        List<String> trustedProxies,
    @Key(
            value =
                "Origins that may connect from a browser, like `https://example.com`. The listener"
                    + " itself, the dashboard and loopback are always allowed. `null` and `file://` allow local files, but any website can send `null`. `*` allows any origin.",
            defaultValue = "")
        List<String> allowedOrigins,
    @Key(
            "Certificates. Required for the `tls` and `secure-websocket` transports, unless `psk` is set.")
        @Nullable TlsConfiguration tls,
    @Key("Acknowledgement level on this listener. Default: `mqtt.acknowledge`.")
        @Applies(Effect.CONNECT)
        @Nullable AckLevel acknowledge,
    @Key(
            "Name used in access rules, logs and metrics: up to 64 letters, digits, `_` and `-`."
                + " Default: the listener's URL, like `tcp://127.0.0.1:1883`.")
        @NewKey(3)
        @Nullable String name,
    @Key(value = "Accepts WebSocket clients on every URL path.", defaultValue = "false") @NewKey(3)
        boolean anyPath,
    @Key(value = "Accepts connections only over this IP version.", defaultValue = "any") @NewKey(3)
        SocketDomain socketDomain,
    @Key("Listens only on this network interface, like `wg0`. Requires Linux.") @NewKey(3)
        @Nullable String bindInterface,
    @Key(
            value =
                "Authentication sources for this listener: `all`, or a list of `users` and section names"
                    + " from `authentication`, like `jwt`. With `[]`, the listener ignores user names and passwords.",
            defaultValue = "all")
        @Applies(Effect.CONNECT)
        @NewKey(3)
        List<String> userSources,
    @Key(
            value =
                "Password file for this listener only. It replaces the `users` source on this listener.",
            mustExist = true,
            setBy = SetBy.FILE)
        @Applies(Effect.CONNECT)
        @Nullable Path passwordFile,
    @Key(
            "Whether `allow-anonymous` also covers clients that are not [local](proxies.md#who-counts-as-local).")
        @Derived("false on loopback addresses if allow-anonymous is not set, otherwise true")
        @NewKey(4)
        boolean allowRemoteAnonymous,
    @Key("Time allowed between the response to a TLS ClientHello and CONNECT.")
        @Derived("connect-timeout if set, otherwise 1m")
        @Applies(Effect.CONNECT)
        @NewKey(4)
        Duration handshakeTimeout,
    @Key(
            value = "What the PROXY header must [report about TLS](proxies.md#haproxy).",
            defaultValue = "optional")
        @NewKey(4)
        ProxyTls proxyTls,
    @Key(
            value =
                "In a cluster, closes the port while the node is draining or not ready, so that a load"
                    + " balancer immediately tries another node.",
            defaultValue = "false")
        @Applies(Effect.NOW)
        @NewKey(4)
        boolean onlyWhenReady,
    @Key("Refuses clients that belong to no [tenant](tenants.md#clients-without-a-tenant).")
        @Derived("true if a tenant has users or groups, otherwise false")
        @Applies(Effect.NOW)
        @NewKey(4)
        boolean tenantsOnly,
    @Key(
            value =
                "Replaces the client ID with the user name, and refuses clients without a user name.",
            defaultValue = "false")
        @Applies(Effect.CONNECT)
        @NewKey(4)
        boolean useUsernameAsClientId,
    @Key(
            value =
                "With TLS, Relais combines packets in [records](tls.md#record-size) of up to this size, 256 to 16KiB. Cellular modems need the default.",
            defaultValue = "2KiB")
        @Applies(Effect.CONNECT)
        @NewKey(5)
        int tlsRecordBytes,
    @Key(
            "[Pre-shared keys](tls.md#pre-shared-keys), which the `tls` transport can use instead of certificates.")
        @NewKey(7)
        @Nullable PskConfiguration psk) {

  static final String ALL = "all";

  /// The name by which `user-sources` refers to the users in the store and in
  /// `authentication.password-file`.
  static final String USERS = "users";

  public ListenerConfiguration {
    trustedProxies =
        proxyProtocol && trustedProxies.isEmpty()
            ? List.of("127.0.0.0/8", "::1/128")
            : List.copyOf(trustedProxies);
    allowedOrigins = List.copyOf(allowedOrigins);
    userSources = List.copyOf(userSources);
    Violations violations = new Violations();
    violations.require(name == null || Spelling.isName(name), "name", Spelling.INVALID_NAME);
    violations.require(
        transport.isWebSocket() || !anyPath,
        "any-path",
        "works only with the websocket and secure-websocket transports; this listener uses "
            + Spelling.kebab(transport),
        "transport");
    violations.require(
        transport != Transport.UNIX || bindInterface == null && socketDomain == SocketDomain.ANY,
        "transport",
        "is unix, which supports neither bind-interface nor socket-domain");
    violations.require(
        bindInterface == null || bindInterface.matches("[!-~]{1,15}"),
        "bind-interface",
        "is '%s'; write the name of an interface, like eth0".formatted(bindInterface));
    violations.require(
        passwordFile == null || asks(userSources, USERS),
        "password-file",
        "has no effect unless user-sources contains users",
        "user-sources");
    switch (transport) {
      case UNIX ->
          violations.require(
              !bind.isBlank() && bind.length() <= 107,
              "bind",
              "is '%s'. A unix socket needs a path of 1 to 107 characters".formatted(bind));
      case TCP, TLS, WEBSOCKET, SECURE_WEBSOCKET -> {
        try {
          bind = HostPort.parse(bind).toString();
        } catch (IllegalArgumentException notAnAddress) {
          violations.add("bind", String.valueOf(notAnAddress.getMessage()), "transport");
        }
      }
    }
    violations.require(
        transport.isWebSocket() || path.isEmpty(),
        "path",
        "works only with the websocket and secure-websocket transports; this listener uses "
            + Spelling.kebab(transport),
        "transport");
    violations.require(
        !transport.isWebSocket() || path.matches("/[^\\s?#]{0,255}"),
        "path",
        "is '%s'; it must begin with / and contain no spaces, ? or #".formatted(path));
    violations.range("max-connections", maxConnections, 1, 100_000_000);
    violations.range("connection-rate", connectionRate, 0, 100_000_000);
    violations.size("payload-bytes", payloadBytes, 0, LimitsConfiguration.PAYLOAD_BYTES_MAX);
    violations.size("tls-record-bytes", tlsRecordBytes, TlsRecords.BYTES_MIN, TlsRecords.BYTES_MAX);
    violations.range(
        "connect-timeout", connectTimeout, Duration.ofMillis(100), Duration.ofHours(1));
    if (!handshakeTimeout.equals(connectTimeout)) {
      violations.range(
          "handshake-timeout", handshakeTimeout, Duration.ofMillis(100), Duration.ofHours(1));
    }
    violations.require(
        !onlyWhenReady || transport != Transport.UNIX,
        "only-when-ready",
        "needs a port, which a Unix socket does not have");
    violations.require(
        proxyProtocol || proxyTls == ProxyTls.OPTIONAL,
        "proxy-tls",
        "needs proxy-protocol: true",
        "proxy-protocol");
    for (String network : trustedProxies) {
      violations.require(
          Networks.isNetwork(network),
          "trusted-proxies",
          "contains '%s'; write addresses or networks like 10.0.0.0/8 and fd00::/8"
              .formatted(network));
    }
    for (String origin : allowedOrigins) {
      violations.require(
          origin.matches("[*]|null|file://") || origin.matches("[a-z][a-z0-9+.-]*://[^/\\s]+"),
          "allowed-origins",
          "contains '%s'; write origins like https://example.com, without a path"
              .formatted(origin));
    }
    violations.require(
        transport.isWebSocket() || allowedOrigins.isEmpty(),
        "allowed-origins",
        "works only with the websocket and secure-websocket transports; this listener uses "
            + Spelling.kebab(transport),
        "transport");
    violations.require(
        psk == null || transport == Transport.TLS,
        "psk",
        "works only with the tls transport; this listener uses " + Spelling.kebab(transport),
        "transport");
    violations.require(
        psk == null || tls == null,
        "psk",
        "cannot be combined with tls; use one listener for pre-shared keys, and another for certificates",
        "tls");
    violations.require(
        !transport.isSecure() || tls != null || psk != null,
        "transport",
        "is %s, which needs a tls section with certificate and key, or with acme: true"
            .formatted(Spelling.kebab(transport)),
        "tls",
        "psk");
    violations.require(
        transport.isSecure() || tls == null,
        "tls",
        "works only with the tls and secure-websocket transports; this listener uses "
            + Spelling.kebab(transport),
        "transport");
    violations.throwIfAny();
  }

  /// Returns the name that identifies this listener in access rules, logs and metrics.
  @Override
  public String name() {
    return name != null ? name : Spelling.kebab(transport) + "://" + bind + path;
  }

  /// Returns the bind address. Not valid for the `unix` transport.
  public HostPort hostPort() {
    return HostPort.parse(bind);
  }

  /// Whether clients that connect over loopback need no user name.
  public boolean acceptsLocalAnonymous() {
    return allowAnonymous || (allowLocalAnonymous && !proxyProtocol);
  }

  /// Whether all clients, including remote clients, may connect without a user name.
  public boolean acceptsRemoteAnonymous() {
    return allowAnonymous
        && (allowRemoteAnonymous || transport == Transport.UNIX && !proxyProtocol);
  }

  /// Whether this listener's certificate comes from the `acme` section.
  public boolean usesAcme() {
    return tls != null && tls.acme();
  }

  /// Whether this listener is reachable only from this machine.
  public boolean isLocal() {
    return transport == Transport.UNIX || hostPort().isLoopback();
  }

  /// Returns this listener's acknowledgement level, falling back to the level in `mqtt`.
  public AckLevel acknowledge(MqttConfiguration mqtt) {
    return acknowledge == null ? mqtt.acknowledge() : acknowledge;
  }

  /// Returns this listener's maximum payload size, falling back to the limit in `limits`.
  public int payloadBytes(LimitsConfiguration limits) {
    return payloadBytes == 0 ? limits.payloadBytes() : payloadBytes;
  }

  /// Whether a listener whose `user-sources` setting is `userSources` looks up users in `source`.
  /// The value `all` includes every source.
  public static boolean asks(List<String> userSources, String source) {
    return userSources.contains(ALL) || userSources.contains(source);
  }
}
