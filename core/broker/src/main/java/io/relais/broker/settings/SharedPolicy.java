package io.relais.broker.settings;

/// How a shared subscription chooses the client that gets a message.
public enum SharedPolicy {
  ROUND_ROBIN,
  RANDOM,
  /// Always the same subscriber, as long as it stays connected.
  STICKY,
  /// Chosen by the client ID of the publisher.
  HASH_CLIENT,
  HASH_TOPIC,
  /// The subscriber with the fewest waiting and unacknowledged messages.
  LEAST_IN_FLIGHT
}
