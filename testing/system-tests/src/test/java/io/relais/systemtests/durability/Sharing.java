package io.relais.systemtests.durability;

import io.relais.protocol.ProtocolVersion;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/// A shared subscription group whose members have persistent sessions. Every message must reach at
/// least one member, and a QoS 2 message must be delivered exactly once.
///
/// Owner: the test thread; any thread may publish.
final class Sharing {
  private static final String TOPIC = "g/";

  private final Book book;
  private final List<Consumer> members = new ArrayList<>();

  /// For each topic, the number up to which messages have already been checked.
  private final Map<String, Integer> complete = new TreeMap<>();

  Sharing(Book book, History history) {
    this.book = book;
    for (int i = 1; i <= 3; i++) {
      ProtocolVersion version = i == 1 ? ProtocolVersion.MQTT_3_1_1 : ProtocolVersion.MQTT_5;
      members.add(new Consumer("g" + i, version, List.of("$share/g/g/#"), book, history));
    }
  }

  List<Consumer> members() {
    return members;
  }

  /// Publishes a message for the group, randomly at QoS 1 or 2.
  ///
  /// @return the message's number, or 0 if the connection ended before the message was sent
  static int publish(Producer producer, Random random) {
    int qos = 1 + random.nextInt(2);
    return producer.publish("", TOPIC + producer.id() + "/q" + qos, qos, false, Book::payload);
  }

  /// Waits until all messages have arrived, a client of the shared subscription disconnects, or the
  /// deadline passes.
  ///
  /// @return the violations of the delivery guarantees found at that point
  List<String> awaitViolations(long untilNanos) {
    while (true) {
      List<String> violations = new ArrayList<>();
      boolean isMissing = false;
      for (Map.Entry<String, Integer> sent : book.sent().entrySet()) {
        String topic = sent.getKey();
        if (topic.startsWith(TOPIC)) {
          for (int i = complete.getOrDefault(topic, 0) + 1; i <= sent.getValue(); i++) {
            int count = count(topic, i);
            if (count == 0) {
              isMissing = true;
              violations.add(book.describe(topic, i) + " came to no member");
            } else if (count > 1 && topic.endsWith("q2")) {
              violations.add(book.describe(topic, i) + " came " + count + " times");
            }
          }
        }
      }
      boolean allSubscribed = members.stream().allMatch(Consumer::isSubscribed);
      if (!isMissing || !allSubscribed || System.nanoTime() > untilNanos) {
        return violations;
      }
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(5));
    }
  }

  private int count(String topic, int number) {
    String key = topic + " " + Book.head(topic, number);
    return members.stream().mapToInt(member -> member.count(key)).sum();
  }

  /// Excludes all messages sent so far from later checks, because their violations have already
  /// been reported.
  void forgive() {
    complete.putAll(book.sent());
  }
}
