package io.relais.systemtests.clients;

/// The transport that carries MQTT between a client and a listener.
enum Transport {
  TCP("tcp", "tcp"),
  TLS("tls", "ssl"),
  WEBSOCKET("websocket", "ws"),
  SECURE_WEBSOCKET("secure-websocket", "wss");

  private final String label;
  private final String scheme;

  Transport(String label, String scheme) {
    this.label = label;
    this.scheme = scheme;
  }

  /// Returns the name of this transport in the configuration.
  String label() {
    return label;
  }

  /// Returns the URI scheme that Paho uses for this transport.
  String scheme() {
    return scheme;
  }

  boolean secure() {
    return this == TLS || this == SECURE_WEBSOCKET;
  }

  boolean webSocket() {
    return this == WEBSOCKET || this == SECURE_WEBSOCKET;
  }
}
