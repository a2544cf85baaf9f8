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
/// Owner: any thread. Limits: its bytes, [#PAYLOAD_BYTES_MAX] and [#TOPIC_CHARS_MAX].
final class LastMessages {
  static final int TOPIC_CHARS_MAX = 512;
  static final int PAYLOAD_BYTES_MAX = 256 << 10;
  private static final int ENTRY_BYTES = 300;
  private static final int EARLIER_BYTES = 64;

  /// How full it may be if a topic is to be added. So each listed device has room for its values.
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

  /// Keeps the newer one. An empty payload is kept too, so that no older message comes back.
  ///
  /// @return false if there is no room for it
  boolean put(String topic, LastMessage heard, Share share, boolean keepsEarlier) {
    if (topic.length() > TOPIC_CHARS_MAX || heard.payload().length > PAYLOAD_BYTES_MAX) {
      return false;
    }
    LastMessage kept =
        byTopic.compute(
            topic,
            (unused, before) -> {
              if (before == null) {
                return takes(bytes(topic, heard), share.eighths) ? heard : null;
              }
              if (before.millis() > heard.millis()) {
                return before;
              }
              int eighths = Math.max(share.eighths, Share.VALUE.eighths);
              LastMessage whole = keepsEarlier ? heard.after(before) : heard;
              if (takes(bytes(topic, whole) - bytes(topic, before), eighths - 1)) {
                return whole;
              }
              return takes(bytes(topic, heard) - bytes(topic, before), eighths) ? heard : before;
            });
    return kept != null && kept.millis() >= heard.millis();
  }

  private boolean takes(long more, int eighths) {
    boolean fits = more <= 0 || bytes.get() + more <= bytesMax / 8 * eighths;
    bytes.addAndGet(fits ? more : 0);
    return fits;
  }

  void removeEarlier(String topic, Predicate<LastMessage> isOver) {
    byTopic.computeIfPresent(
        topic,
        (unused, before) -> {
          LastMessage less =
              before.with(before.earlier().stream().filter(isOver.negate()).toList());
          bytes.addAndGet(bytes(topic, less) - bytes(topic, before));
          return less;
        });
  }

  /// @return null also if the last one was empty
  @Nullable LastMessage get(String topic) {
    LastMessage heard = byTopic.get(topic);
    return heard == null || heard.payload().length == 0 ? null : heard;
  }

  /// Whether the last message of a topic was empty, which deletes a retained message.
  boolean isEmptied(String topic) {
    LastMessage heard = byTopic.get(topic);
    return heard != null && heard.payload().length == 0;
  }

  Set<String> topics() {
    return Collections.unmodifiableSet(byTopic.keySet());
  }

  void removeIf(BiPredicate<String, LastMessage> isOver) {
    byTopic.forEach(
        (topic, heard) -> {
          if (isOver.test(topic, heard) && byTopic.remove(topic, heard)) {
            bytes.addAndGet(-bytes(topic, heard));
          }
        });
  }

  private static long bytes(String topic, LastMessage heard) {
    long sum = ENTRY_BYTES + 2L * topic.length() + heard.payload().length;
    for (LastMessage one : heard.earlier()) {
      sum += EARLIER_BYTES + one.payload().length;
    }
    return sum;
  }
}
