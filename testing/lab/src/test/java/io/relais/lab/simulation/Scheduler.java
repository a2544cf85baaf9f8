package io.relais.lab.simulation;

import java.util.List;
import java.util.PriorityQueue;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

/// The simulation's virtual clock and task queue, and its only source of randomness. Tasks that are
/// due in the same millisecond run in the order in which they were added.
///
/// Owner: the simulation's thread.
final class Scheduler {
  private record Task(long millis, long number, Runnable action) implements Comparable<Task> {
    @Override
    public int compareTo(Task other) {
      return millis == other.millis
          ? Long.compare(number, other.number)
          : Long.compare(millis, other.millis);
    }
  }

  final RandomGenerator random;
  private final PriorityQueue<Task> tasks = new PriorityQueue<>();
  private long millis;
  private long added;

  Scheduler(long seed) {
    random = new SplittableRandom(seed);
  }

  long millis() {
    return millis;
  }

  void after(long delayMillis, Runnable action) {
    tasks.add(new Task(millis + delayMillis, added++, action));
  }

  void runFor(long durationMillis) {
    long end = millis + durationMillis;
    while (!tasks.isEmpty() && tasks.element().millis <= end) {
      Task next = tasks.remove();
      millis = next.millis;
      next.action.run();
    }
    // A task that waits runs the scheduler recursively, so the time may already be past `end`.
    millis = Math.max(millis, end);
  }

  boolean onceIn(int times) {
    return random.nextInt(times) == 0;
  }

  <T> T anyOf(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
