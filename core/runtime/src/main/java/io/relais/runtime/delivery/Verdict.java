package io.relais.runtime.delivery;

/// What a sender must do with the items of an attempt after the server's response.
public enum Verdict {
  /// Remove the items. Count the accepted items as sent, and the others as refused.
  SETTLE,
  /// Keep the items and count nothing, because they will be sent again.
  KEEP,
  /// Remove the attempt's only item, and count it as skipped.
  SKIP
}
