package io.relais.cluster.peer;

/// What a node knows about an entry that it has just sent to the log.
public enum Receipt {
  /// The leader has accepted the entry. It gets lost only if a new leader is elected.
  TAKEN,
  /// The entry has not reached a leader that accepts entries.
  REFUSED,
  /// The log does not report whether it has accepted the entry.
  UNKNOWN
}
