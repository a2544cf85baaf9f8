package io.relais.features.discovery;

import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The last message of each topic that discovery listens to.
///
/// Owner: any thread. Limits: `bytesMax` in total, [#PAYLOAD_BYTES_MAX] and [#TOPIC_CHARS_MAX].
final class LastMessages {
  static final int TOPIC_CHARS_MAX = 512;
  static final int PAYLOAD_BYTES_MAX = 256 << 10;
  private static final int ENTRY_BYTES = 300;
  private static final int EARLIER_BYTES = 64;

  /// The share of the memory limit, in eighths, up to which new topics of each kind are accepted.
  /// Topics that announce new devices are accepted only up to half of the limit, which leaves room
  /// for the value topics of known devices. The last eighth is reserved for devices that are in use
  /// or recorded.
  enum Share {
    NEWCOMER(4),
    VALUE(7),
    IN_USE(8);

    final int eighths;

    Share(int eighths) {
      this.eighths = eighths;
    }
  }

  private final Map<String, LastMessage> byTopic = new ConcurrentHashMap<>();
  private final AtomicLong bytes = new AtomicLong();
  private final long bytesMax;

  LastMessages(long bytesMax) {
    this.bytesMax = bytesMax;
  }

  /// Stores the message, unless the topic already has a newer one. An empty payload is stored too,
  /// so that an older message cannot reappear.
  ///
  /// @return false if there is no room for the message
  boolean put(String topic, LastMessage message, Share share, boolean keepsEarlier) {
    if (topic.length() > TOPIC_CHARS_MAX || message.payload().length > PAYLOAD_BYTES_MAX) {
      return false;
    }
    LastMessage stored =
        byTopic.compute(
            topic,
            (unused, before) -> {
              if (before == null) {
                return tryReserve(bytes(topic, message), share.eighths) ? message : null;
              }
              if (before.millis() > message.millis()) {
                return before;
              }
              int eighths = Math.max(share.eighths, Share.VALUE.eighths);
              LastMessage withEarlier = keepsEarlier ? message.after(before) : message;
              if (tryReserve(bytes(topic, withEarlier) - bytes(topic, before), eighths - 1)) {
                return withEarlier;
              }
              return tryReserve(bytes(topic, message) - bytes(topic, before), eighths)
                  ? message
                  : before;
            });
    return stored != null && stored.millis() >= message.millis();
  }

  private boolean tryReserve(long extraBytes, int eighths) {
    boolean fits = extraBytes <= 0 || bytes.get() + extraBytes <= bytesMax / 8 * eighths;
    bytes.addAndGet(fits ? extraBytes : 0);
    return fits;
  }

  /// Gives a message an earlier time, unless it is no longer the last of its topic.
  void backdate(String topic, LastMessage last, long millis) {
    byTopic.replace(
        topic,
        last,
        new LastMessage(last.payload(), millis, last.clientId(), last.retained(), last.earlier()));
  }

  void removeEarlier(String topic, Predicate<LastMessage> isObsolete) {
    byTopic.computeIfPresent(
        topic,
        (unused, before) -> {
          LastMessage pruned =
              before.with(before.earlier().stream().filter(isObsolete.negate()).toList());
          bytes.addAndGet(bytes(topic, pruned) - bytes(topic, before));
          return pruned;
        });
  }

  /// @return null if the topic has no message, or if its last message was empty
  @Nullable LastMessage get(String topic) {
    LastMessage message = byTopic.get(topic);
    return message == null || message.payload().length == 0 ? null : message;
  }

  /// Whether the last message of a topic was empty, which deletes a retained message.
  boolean isEmptied(String topic) {
    LastMessage message = byTopic.get(topic);
    return message != null && message.payload().length == 0;
  }

  Set<String> topics() {
    return Collections.unmodifiableSet(byTopic.keySet());
  }

  void removeIf(BiPredicate<String, LastMessage> isObsolete) {
    byTopic.forEach(
        (topic, message) -> {
          if (isObsolete.test(topic, message) && byTopic.remove(topic, message)) {
            bytes.addAndGet(-bytes(topic, message));
          }
        });
  }

  private static long bytes(String topic, LastMessage message) {
    long sum = ENTRY_BYTES + 2L * topic.length() + message.payload().length;
    for (LastMessage earlier : message.earlier()) {
      sum += EARLIER_BYTES + earlier.payload().length;
    }
    return sum;
  }
}
