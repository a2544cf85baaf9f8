package io.relais.cluster.peer;

/// What a node knows about an entry that it has just sent to the log.
public enum Receipt {
  /// The leader has it. It gets lost only if another leader is elected.
  TAKEN,
  /// It has not reached a leader that takes entries.
  REFUSED,
  /// The log does not say.
  UNKNOWN
}
