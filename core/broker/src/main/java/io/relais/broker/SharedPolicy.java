package io.relais.broker;

/// How a shared group chooses the member that gets a message.
public enum SharedPolicy {
  ROUND_ROBIN,
  RANDOM,
  /// The same member, as long as it stays connected.
  STICKY,
  /// Chosen by the client ID of the publisher.
  HASH_CLIENT,
  HASH_TOPIC,
  /// The member with the fewest waiting and unacknowledged messages.
  LEAST_IN_FLIGHT
}
