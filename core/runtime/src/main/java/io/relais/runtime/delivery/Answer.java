package io.relais.runtime.delivery;

import java.time.Duration;

/// A server's response to one delivery attempt.
public sealed interface Answer {
  Answer TAKEN = new Taken();
  Answer TAKEN_IN_PART = new TakenInPart();

  record Taken() implements Answer {}

  /// The server accepted some items, and permanently refused the others. The sender knows which
  /// items were refused.
  record TakenInPart() implements Answer {}

  /// No item is known to have arrived.
  sealed interface Failure extends Answer {
    /// The reason for the failure, for operators.
    String reason();
  }

  /// The server refused every item with a permanent error. The items may still be valid, because a
  /// misconfigured permission causes the same response.
  record Refused(String reason) implements Failure {}

  /// A temporary failure.
  ///
  /// @param retryAfter the minimum delay that the server has requested, or zero if it has not
  ///   requested one
  record NotNow(String reason, Duration retryAfter) implements Failure {}

  /// The sender's credentials are wrong, so no item is at fault.
  record Unauthorized(String reason) implements Failure {}

  /// The server did not respond. The items may have arrived, so a retry can cause duplicates.
  record NoAnswer(String reason) implements Failure {}
}
