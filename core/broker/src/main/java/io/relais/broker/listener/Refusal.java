package io.relais.broker.listener;

/// Why a connection ended before MQTT began. Metrics use these names.
public enum Refusal {
  /// The listener has too many connections (`max-connections`).
  LIMIT,
  /// Too many new connections a second (`connection-rate`).
  RATE,
  /// The PROXY header is missing or malformed, or comes from an address that is not trusted.
  PROXY,
  /// The TLS handshake failed.
  TLS,
  /// The WebSocket comes from a website that is not allowed.
  ORIGIN,
  /// The HTTP request does not ask for a WebSocket with MQTT.
  HTTP,
  /// The handshakes took longer than `connect-timeout`.
  TIMEOUT,
  /// Others needed the memory of the handshake.
  MEMORY,
  /// The client left during the handshake.
  ABANDONED,
  /// The system could not accept a connection, for example because there are too many open files.
  ACCEPT
}
