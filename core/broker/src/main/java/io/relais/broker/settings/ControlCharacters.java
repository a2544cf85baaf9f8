package io.relais.broker.settings;

/// What happens to topics and properties with control characters.
public enum ControlCharacters {
  ALLOW,
  REFUSE
}
