package io.relais.junit;

import io.relais.protocol.Topics;
import io.relais.spi.Message;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// The messages that were published on the test's broker, and that the current test has not
/// consumed with [#take] yet.
///
/// Owner: any thread, under this object's monitor. Limits: the messages take up at most
/// [#BYTES_MAX] bytes. Beyond that, the oldest messages are discarded.
final class Inbox {
  static final String EVENTS = "$events/";

  private static final long BYTES_MAX = 64L << 20;
  private static final int TAKEN_TOPICS_MAX = 100;

  private record Kept(Message message, long bytes) {}

  private final Deque<Kept> entries = new ArrayDeque<>();
  private final Deque<String> takenTopics = new ArrayDeque<>();
  private long bytes;
  private long discarded;

  synchronized void add(Message message) {
    var entry = new Kept(message, 256L + message.topic().length() + message.payload().length);
    entries.add(entry);
    bytes += entry.bytes;
    while (bytes > BYTES_MAX && entries.size() > 1) {
      bytes -= entries.remove().bytes;
      discarded++;
    }
    notifyAll();
  }

  /// Removes and returns the oldest message that matches a filter, and waits for one if necessary.
  ///
  /// @return The message, or null if none arrives in time.
  synchronized @Nullable Message take(String filter, Duration within) {
    String problem =
        filter.startsWith("$") && !filter.startsWith(EVENTS)
            ? "among topics that start with $, only " + EVENTS + "# is recorded"
            : Topics.problemWithFilter(filter);
    if (problem != null) {
      throw new IllegalArgumentException("Cannot wait for '%s': %s".formatted(filter, problem));
    }
    long end = System.nanoTime() + within.toNanos();
    while (true) {
      for (Iterator<Kept> all = entries.iterator(); all.hasNext(); ) {
        Kept entry = all.next();
        if (Topics.matches(filter, entry.message.topic())) {
          all.remove();
          bytes -= entry.bytes;
          takenTopics.add(entry.message.topic());
          if (takenTopics.size() > TAKEN_TOPICS_MAX) {
            takenTopics.remove();
          }
          return entry.message;
        }
      }
      long left = end - System.nanoTime();
      if (left <= 0) {
        return null;
      }
      try {
        TimeUnit.NANOSECONDS.timedWait(this, left);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new IllegalStateException("The wait for a message was interrupted", e);
      }
    }
  }

  /// Returns whether [#take] has recently returned a message whose topic matches a filter.
  synchronized boolean hasTaken(String filter) {
    return takenTopics.stream().anyMatch(topic -> Topics.matches(filter, topic));
  }

  /// Returns a sentence to append to an assertion error, which says how many messages were
  /// discarded because the inbox was full. Returns an empty string if none were discarded.
  synchronized String note() {
    return discarded == 0
        ? ""
        : " The %d oldest messages were discarded, because more than 64 MiB were queued."
            .formatted(discarded);
  }

  synchronized void clear() {
    entries.clear();
    takenTopics.clear();
    bytes = 0;
    discarded = 0;
  }
}
