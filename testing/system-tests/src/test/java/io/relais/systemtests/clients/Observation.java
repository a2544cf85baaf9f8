package io.relais.systemtests.clients;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/// What an application saw in one scenario.
///
/// @param isCorrect whether it saw what the scenario requires
record Observation(boolean isCorrect, String description) {
  /// Runs a scenario. A stall or an exception becomes a failed observation, so that a failure with
  /// one broker does not hide the result with the other broker.
  static Observation of(Supplier<Observation> scenario) {
    try {
      return scenario.get();
    } catch (AssertionError e) {
      return new Observation(false, String.valueOf(e.getMessage()));
    } catch (RuntimeException e) {
      return new Observation(false, e.toString());
    }
  }

  /// Returns an observation that is correct if exactly the expected payloads arrived, in order and
  /// without duplicates.
  static Observation ofSequence(List<String> received, List<String> expected) {
    Set<String> expectedSet = new HashSet<>(expected);
    List<String> distinct = received.stream().distinct().toList();
    List<String> matching = distinct.stream().filter(expectedSet::contains).toList();
    List<String> inOrder = expected.stream().filter(new HashSet<>(matching)::contains).toList();
    long misplaced =
        IntStream.range(0, matching.size())
            .filter(i -> !matching.get(i).equals(inOrder.get(i)))
            .count();
    return new Observation(
        received.equals(expected),
        "%d of %d messages, %d out of order, %d duplicates, %d unexpected"
            .formatted(
                matching.size(),
                expected.size(),
                misplaced,
                received.size() - distinct.size(),
                distinct.size() - matching.size()));
  }

  /// Returns an observation that is correct if the client still has its first connection.
  static Observation ofConnection(RealClient client) {
    ClientEvents events = client.events();
    return events.isConnected() && events.connections() == 1
        ? new Observation(true, "stayed connected")
        : new Observation(false, "lost its connection " + events.problems());
  }

  Observation and(Observation other) {
    return new Observation(isCorrect && other.isCorrect, description + "; " + other.description);
  }

  @Override
  public String toString() {
    return (isCorrect ? "correct: " : "WRONG: ") + description;
  }
}
