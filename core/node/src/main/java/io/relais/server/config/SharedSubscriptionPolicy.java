package io.relais.server.config;

/// Decides which member of a shared subscription gets a message.
public enum SharedSubscriptionPolicy {
  ROUND_ROBIN,
  RANDOM,
  STICKY,
  HASH_CLIENT,
  HASH_TOPIC,
  LEAST_IN_FLIGHT
}
