package io.relais.server.config;

/// What happens to topics and properties with control characters.
public enum ControlCharacters {
  ALLOW,
  REFUSE
}
