package io.relais.broker.settings;

/// What happens to a message for a full queue.
public enum QueueFull {
  DROP_OLDEST,
  REJECT
}
