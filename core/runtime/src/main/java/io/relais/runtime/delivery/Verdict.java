package io.relais.runtime.delivery;

/// What a sender must do with the items of an attempt, after the answer.
public enum Verdict {
  /// Remove them. Count those that were taken as sent, and the others as refused.
  SETTLE,
  /// Count nothing: they will be sent again.
  KEEP,
  /// Remove the only item, and count it as skipped.
  SKIP
}
