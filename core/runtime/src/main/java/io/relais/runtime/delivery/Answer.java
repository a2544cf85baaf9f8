package io.relais.runtime.delivery;

import java.time.Duration;

/// What a server has said to one attempt.
public sealed interface Answer {
  Answer TAKEN = new Taken();
  Answer TAKEN_IN_PART = new TakenInPart();

  record Taken() implements Answer {}

  /// It has taken some items, and refused the others for good. The sender knows which.
  record TakenInPart() implements Answer {}

  /// Nothing is known to have arrived.
  sealed interface Failure extends Answer {
    /// For operators.
    String why();
  }

  /// It has refused every item for good. The cause can also be a wrong permission.
  record Refused(String why) implements Failure {}

  /// @param retryAfter the shortest pause that it has asked for; zero: none
  record NotNow(String why, Duration retryAfter) implements Failure {}

  /// Our credentials are wrong, so no item is at fault.
  record Unauthorized(String why) implements Failure {}

  /// The items may have arrived, so a retry can cause duplicates.
  record NoAnswer(String why) implements Failure {}
}
