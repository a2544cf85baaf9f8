package io.relais.systemtests.durability;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.TimeUnit;

/// Tracks the wills and delayed messages that must arrive later, or must never arrive. Deadlines
/// count only the time during which a broker was running, because nothing can arrive while the
/// broker is down.
///
/// Owner: guarded by `this`.
final class Fates {
  /// How long after its due time a message may still arrive. This allows for the 10 s that a
  /// cluster waits before it publishes the wills of a dead node's clients.
  static final Duration GRACE = Duration.ofSeconds(15);

  /// An expectation that a message arrives between `least` and `most` times.
  ///
  /// @param key the message's topic and the first two words of its payload
  /// @param earliestNanos the earliest allowed arrival, as a `System.nanoTime()` value
  /// @param deadlineUpNanos the deadline, measured in broker uptime
  private record Fate(String key, int least, int most, long earliestNanos, long deadlineUpNanos) {}

  private final Consumer watcher;
  private final History history;
  private final List<Fate> pending = new ArrayList<>();
  private long upBefore;
  private long upSince;
  private boolean up;

  Fates(Consumer watcher, History history) {
    this.watcher = watcher;
    this.history = history;
  }

  synchronized void up() {
    up = true;
    upSince = System.nanoTime();
  }

  synchronized void down() {
    upBefore = upNanos();
    up = false;
  }

  private long upNanos() {
    return up ? upBefore + System.nanoTime() - upSince : upBefore;
  }

  /// Publishes a delayed message, and records when it must arrive.
  ///
  /// @return the message's number, or 0 if the connection ended before the message was sent
  int delay(Producer producer, int seconds, int qos) {
    String topic = "d/" + producer.id();
    long before = System.nanoTime();
    int sent = producer.publish("$delayed/" + seconds + "/", topic, qos, false, Book::payload);
    if (sent > 0) {
      // The message is resent until it is acknowledged, so at QoS 1 it may arrive more than once.
      expect(
          topic + " " + Book.head(topic, sent),
          1,
          qos == 2 ? 1 : Integer.MAX_VALUE,
          before + TimeUnit.SECONDS.toNanos(seconds),
          // Allow extra time, because the broker may accept the message only after its restart, and
          // the delay starts only then.
          Duration.ofSeconds(seconds).plus(Chaos.TIMEOUT));
    }
    return sent;
  }

  /// @param minCount how often the message must arrive
  /// @param maxCount how often the message may arrive
  /// @param notBeforeNanos the earliest allowed arrival, as a `System.nanoTime()` value
  /// @param due how much broker uptime may pass from now until the message is due
  synchronized void expect(
      String key, int minCount, int maxCount, long notBeforeNanos, Duration due) {
    history.note("expect [%s] %d to %d times, due in %s".formatted(key, minCount, maxCount, due));
    pending.add(
        new Fate(
            key,
            minCount,
            maxCount,
            notBeforeNanos - TimeUnit.MILLISECONDS.toNanos(10),
            upNanos() + due.plus(GRACE).toNanos()));
  }

  /// Checks all pending expectations against the messages that have arrived.
  ///
  /// @return the number of messages that are still awaited
  synchronized int check() {
    long now = upNanos();
    int waiting = 0;
    for (Iterator<Fate> fates = pending.iterator(); fates.hasNext(); ) {
      Fate fate = fates.next();
      int count = watcher.count(fate.key);
      Long first = watcher.firstNanos(fate.key);
      if (count > fate.most) {
        history.violation(
            "[%s] came %d times, at most %d were right".formatted(fate.key, count, fate.most));
        fates.remove();
      } else if (first != null && first < fate.earliestNanos) {
        history.violation(
            "[%s] came %d ms too early"
                .formatted(fate.key, TimeUnit.NANOSECONDS.toMillis(fate.earliestNanos - first)));
        fates.remove();
      } else if (now > fate.deadlineUpNanos) {
        if (count < fate.least) {
          history.violation("[%s] has not come, %s late".formatted(fate.key, GRACE));
        }
        fates.remove();
      } else if (count < fate.least) {
        waiting++;
      }
    }
    return waiting;
  }
}
