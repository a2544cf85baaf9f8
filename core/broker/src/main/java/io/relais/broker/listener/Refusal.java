package io.relais.broker.listener;

/// Why a connection ended before MQTT began. Metrics use these names.
public enum Refusal {
  /// The listener has too many connections (`max-connections`).
  LIMIT,
  /// There are too many new connections per second (`connection-rate`).
  RATE,
  /// The PROXY header is missing or malformed, or comes from an address that is not trusted.
  PROXY,
  /// The TLS handshake failed.
  TLS,
  /// The WebSocket comes from a website that is not allowed.
  ORIGIN,
  /// The HTTP request is not a valid request for MQTT over WebSocket.
  HTTP,
  /// The handshakes took longer than `connect-timeout`.
  TIMEOUT,
  /// Other connections needed the memory that the handshake was using.
  MEMORY,
  /// The client disconnected during the handshake.
  ABANDONED,
  /// The system could not accept a connection, for example because there are too many open files.
  ACCEPT
}
