package io.relais.connectors.message;

/// Where a new consumer group starts reading.
public enum Start {
  EARLIEST,
  LATEST
}
