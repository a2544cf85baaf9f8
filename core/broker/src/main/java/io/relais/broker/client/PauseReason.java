package io.relais.broker.client;

/// Why the broker has stopped reading from a connection. There can be several reasons at once.
public enum PauseReason {
  /// Waiting for the store, the login check or the access rules to process a CONNECT, SUBSCRIBE or
  /// UNSUBSCRIBE.
  ANSWER,
  /// Waiting for a policy or an interceptor to decide about a message.
  POLICY,
  /// Too many messages of the client are unacknowledged.
  ACKS,
  /// In a cluster, messages reach other nodes either directly or through the replicated log. The
  /// client's next message must wait, so that it does not overtake earlier messages on the other
  /// path.
  ORDER,
  /// The client's next message is waiting until its earlier messages with a higher QoS have been
  /// written to the store, so that it does not overtake them. See `WriteWait`.
  WRITE,
  /// The store has refused a message whose QoS was raised, and the client's earlier messages must
  /// be settled first. See `UpgradedMessages`.
  UPGRADE,

  /// The store or another loop cannot keep up.
  RELIEF,
  /// The client does not read the responses to its packets.
  OUTPUT,
  /// The client exceeds its rate limits.
  RATE;

  /// This reason's bit in a mask, so that a connection does not need a set of reasons.
  public final int bit = 1 << ordinal();
}
