package io.relais.connectors.message;

/// Where a new consumer group begins.
public enum Start {
  EARLIEST,
  LATEST
}
