package io.relais.systemtests.queues;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;

/// Records the messages that the members of one shared subscription received. Each message is
/// identified by the number in its payload.
///
/// Owner: any thread; guarded by this object's lock. Limits: a wait fails [#TIMEOUT_SECONDS] after
/// the last delivery.
final class Deliveries {
  private static final long TIMEOUT_SECONDS = 20;

  /// @param by the connection on which the message arrived
  private record Delivery(Member.Connection by, int qos) {}

  private final Map<Integer, List<Delivery>> byNumber = new HashMap<>();
  private long lastNanos = System.nanoTime();

  synchronized void add(int number, Member.Connection by, int qos) {
    byNumber.computeIfAbsent(number, absent -> new ArrayList<>(1)).add(new Delivery(by, qos));
    lastNanos = System.nanoTime();
    notifyAll();
  }

  /// Returns the number of distinct messages received.
  synchronized int size() {
    return byNumber.size();
  }

  /// Waits until `count` distinct messages have been received.
  synchronized void await(int count) throws InterruptedException {
    lastNanos = System.nanoTime();
    while (byNumber.size() < count) {
      long left = lastNanos + TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS) - System.nanoTime();
      assertThat(left)
          .as("%d of %d messages came, then nothing for a while", byNumber.size(), count)
          .isPositive();
      TimeUnit.NANOSECONDS.timedWait(this, left);
    }
  }

  /// Waits until the messages with all the given numbers have been received.
  synchronized void awaitAll(Iterable<Integer> numbers) throws InterruptedException {
    for (int number : numbers) {
      while (!byNumber.containsKey(number)) {
        await(byNumber.size() + 1);
      }
    }
  }

  /// Checks that every published message was received, and was duplicated only where allowed. When
  /// a connection closes, its unacknowledged QoS 1 messages go to other members of the shared
  /// subscription. So QoS 1 deliveries on closed connections are ignored, and each message may have
  /// at most one other delivery.
  ///
  /// The order in which deliveries are recorded is meaningless: the test may read a message from a
  /// dropped connection after another member has received the same message.
  synchronized void check(Iterable<Integer> published) {
    var lost = new TreeSet<Integer>();
    List<String> duplicated = new ArrayList<>();
    for (int number : published) {
      List<Delivery> all = byNumber.getOrDefault(number, List.of());
      if (all.isEmpty()) {
        lost.add(number);
      }
      if (all.stream().filter(delivery -> delivery.qos == 2 || delivery.by.isOpen()).count() > 1) {
        duplicated.add(number + " " + all);
      }
    }
    assertThat(lost).as("lost").isEmpty();
    assertThat(duplicated).as("came again without a reason").isEmpty();
  }

  /// Returns the number of messages that were received more than once.
  synchronized long repeated() {
    return byNumber.values().stream().filter(all -> all.size() > 1).count();
  }
}
