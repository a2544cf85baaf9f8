package io.relais.broker.routing;

/// What happened to a message for one session. If it was dropped, the reason has already been
/// counted.
public enum DeliveryOutcome {
  SENT,
  /// The message is waiting, because the client's in-flight window or socket is full.
  QUEUED,
  DROPPED
}
