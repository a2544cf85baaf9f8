package io.relais.server.config;

import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One address where clients connect.
public record ListenerConfiguration(
    @Key(
            "Address as `HOST:PORT`. Write `[::1]:1883` for IPv6, and port 0 for any free port. For"
                + " the transport `unix`, the path of the socket file.")
        String bind,
    @Key(value = "Transport protocol.", standard = "tcp") Transport transport,
    @Key(
            value = "Accepts clients without a user name.",
            derived =
                "true on loopback addresses and unix sockets without the PROXY protocol, else"
                    + " false")
        boolean allowAnonymous,
    @Key(
            value =
                "Accepts clients without a user name from loopback, even if `allow-anonymous` is false. Has no effect with `proxy-protocol`. `--lan` turns this on.",
            standard = "false")
        boolean allowLocalAnonymous,
    @Key(value = "URL path, for WebSocket transports.", derived = "/mqtt for WebSocket transports")
        String path,
    @Key(
            value = "Simultaneous connections. Relais closes further ones at once.",
            standard = "1000000")
        int maxConnections,
    @Key(
            value =
                "New connections per second. Relais closes further ones at once. `0`: no limit.",
            standard = "0")
        int connectionRate,
    @Key(
            value = "Largest payload on this listener. `0`: same as `limits.payload-bytes`.",
            standard = "0")
        int payloadBytes,
    @Key(
            value = "Time for the PROXY header, TLS, WebSocket and CONNECT together.",
            standard = "10s")
        Duration connectTimeout,
    @Key(
            value =
                "Expects a PROXY protocol header (version 1 or 2) at the start of each connection.",
            standard = "false")
        boolean proxyProtocol,
    @Key(
            value =
                "Proxies whose PROXY header and `X-Forwarded-For` Relais trusts, as addresses or"
                    + " networks. With `proxy-protocol`, Relais closes all other connections,"
                    + " and trusts loopback if this list is empty.",
            standard = "")
        List<String> trustedProxies,
    @Key(
            value =
                "Websites that may connect from a browser, like `https://example.com`. The listener"
                    + " itself, the dashboard and loopback are always allowed. `*` allows all.",
            standard = "")
        List<String> allowedOrigins,
    @Key("Certificates. The transports `tls` and `secure-websocket` need them.")
        @Nullable TlsConfiguration tls,
    @Key("Acknowledgement level on this listener. Default: `mqtt.acknowledge`.")
        @Nullable Acknowledge acknowledge) {

  public ListenerConfiguration {
    trustedProxies =
        proxyProtocol && trustedProxies.isEmpty()
            ? List.of("127.0.0.0/8", "::1/128")
            : List.copyOf(trustedProxies);
    allowedOrigins = List.copyOf(allowedOrigins);
    Violations violations = new Violations();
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
        "works only with the transports websocket and secure-websocket; this one is "
            + Spelling.kebab(transport),
        "transport");
    violations.require(
        !transport.isWebSocket() || path.matches("/[^\\s?#]{0,255}"),
        "path",
        "is '%s'; it must begin with / and contain no spaces, ? or #".formatted(path));
    violations.range("max-connections", maxConnections, 1, 100_000_000);
    violations.range("connection-rate", connectionRate, 0, 100_000_000);
    violations.size("payload-bytes", payloadBytes, 0, LimitsConfiguration.REMAINING_LENGTH_MAX);
    violations.range(
        "connect-timeout", connectTimeout, Duration.ofMillis(100), Duration.ofHours(1));
    for (String network : trustedProxies) {
      violations.require(
          Networks.isNetwork(network),
          "trusted-proxies",
          "contains '%s'; write addresses or networks like 10.0.0.0/8 and fd00::/8"
              .formatted(network));
    }
    for (String origin : allowedOrigins) {
      violations.require(
          origin.equals("*") || origin.matches("[a-z][a-z0-9+.-]*://[^/\\s]+"),
          "allowed-origins",
          "contains '%s'; write origins like https://example.com, without a path"
              .formatted(origin));
    }
    violations.require(
        transport.isWebSocket() || allowedOrigins.isEmpty(),
        "allowed-origins",
        "works only with the transports websocket and secure-websocket; this one is "
            + Spelling.kebab(transport),
        "transport");
    violations.require(
        !transport.isSecure() || tls != null,
        "transport",
        "is %s, which needs the section tls with certificate and key"
            .formatted(Spelling.kebab(transport)),
        "tls");
    violations.require(
        transport.isSecure() || tls == null,
        "tls",
        "works only with the transports tls and secure-websocket; this one is "
            + Spelling.kebab(transport),
        "transport");
    violations.throwIfAny();
  }

  /// How log lines and metrics call this listener.
  public String name() {
    return Spelling.kebab(transport) + "://" + bind + path;
  }

  /// The address of any transport but `unix`.
  public HostPort hostPort() {
    return HostPort.parse(bind);
  }

  /// Whether clients that connect over loopback need no user name.
  public boolean acceptsLocalAnonymous() {
    return allowAnonymous || (allowLocalAnonymous && !proxyProtocol);
  }

  /// Whether only this machine can reach it.
  public boolean isLocal() {
    return transport == Transport.UNIX || hostPort().isLoopback();
  }

  /// What acknowledgements stand for here, when `mqtt` holds where the listener says nothing.
  public Acknowledge acknowledge(MqttConfiguration mqtt) {
    return acknowledge == null ? mqtt.acknowledge() : acknowledge;
  }

  /// The largest payload here, when `limits` holds where the listener says nothing.
  public int payloadBytes(LimitsConfiguration limits) {
    return payloadBytes == 0 ? limits.payloadBytes() : payloadBytes;
  }
}
