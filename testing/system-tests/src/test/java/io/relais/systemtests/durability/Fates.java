package io.relais.systemtests.durability;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.TimeUnit;

/// What is to arrive later, or never: wills and delayed messages. Deadlines count the time during
/// which a broker ran, since nothing can come while none does.
///
/// Owner: guarded by itself.
final class Fates {
  /// How much later than due something may come. A will waits for 10 s if a node dies.
  static final Duration GRACE = Duration.ofSeconds(15);

  /// @param key as [Consumer#count] has it
  /// @param earliestNanos on the wall
  /// @param deadlineUpNanos in time of the broker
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

  /// Publishes a message that the server is to hold back for a while.
  ///
  /// @return as [Producer#publish]
  int delay(Producer producer, int seconds, int qos) {
    String topic = "d/" + producer.id();
    long before = System.nanoTime();
    int sent = producer.publish("$delayed/" + seconds + "/", topic, qos, false, Book::payload);
    if (sent > 0) {
      // It is sent again until it is acknowledged, at QoS 1 maybe twice.
      expect(
          topic + " " + Book.head(topic, sent),
          1,
          qos == 2 ? 1 : Integer.MAX_VALUE,
          before + TimeUnit.SECONDS.toNanos(seconds),
          // Acknowledged maybe only after the restart, which is when its time begins.
          Duration.ofSeconds(seconds).plus(Chaos.TIMEOUT));
    }
    return sent;
  }

  /// @param minCount how often it must come
  /// @param maxCount how often it may come
  /// @param notBeforeNanos on the wall
  /// @param due from now, in time of the broker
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

  /// Holds all that is pending to what came.
  ///
  /// @return how many still wait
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
