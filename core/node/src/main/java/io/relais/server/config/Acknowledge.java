package io.relais.server.config;

/// The acknowledgement level: how far the broker processes a message before acknowledging it.
public enum Acknowledge {
  RECEIVED,
  PERSISTED,
  REPLICATED
}
