package io.relais.features.discovery;

import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/// The last message of each topic that discovery listens to.
///
/// Owner: any thread. Limits: its bytes, [#PAYLOAD_BYTES_MAX] and [#TOPIC_CHARS_MAX].
final class LastMessages {
  static final int TOPIC_CHARS_MAX = 512;
  static final int PAYLOAD_BYTES_MAX = 256 << 10;
  private static final int ENTRY_BYTES = 300;

  private final Map<String, Heard> byTopic = new ConcurrentHashMap<>();
  private final AtomicLong bytes = new AtomicLong();
  private final long bytesMax;

  LastMessages(long bytesMax) {
    this.bytesMax = bytesMax;
  }

  /// Keeps the newer one. An empty payload is kept too, so that no older message comes back.
  ///
  /// @return false if there is no room for it
  boolean put(String topic, Heard heard) {
    Heard kept =
        byTopic.compute(
            topic,
            (_, before) -> {
              long more = bytes(topic, heard) - bytes(topic, before);
              if ((before != null && before.millis() > heard.millis())
                  || topic.length() > TOPIC_CHARS_MAX
                  || heard.payload().length > PAYLOAD_BYTES_MAX
                  || (more > 0
                      && bytes.get() + more > (before == null ? bytesMax * 3 / 4 : bytesMax))) {
                return before;
              }
              bytes.addAndGet(more);
              return heard;
            });
    return kept != null && kept.millis() >= heard.millis();
  }

  /// @return null also if the last one was empty
  @Nullable Heard get(String topic) {
    Heard heard = byTopic.get(topic);
    return heard == null || heard.payload().length == 0 ? null : heard;
  }

  Set<String> topics() {
    return Collections.unmodifiableSet(byTopic.keySet());
  }

  void removeIf(BiPredicate<String, Heard> isOver) {
    byTopic.forEach(
        (topic, heard) -> {
          if (isOver.test(topic, heard) && byTopic.remove(topic, heard)) {
            bytes.addAndGet(-bytes(topic, heard));
          }
        });
  }

  private static long bytes(String topic, @Nullable Heard heard) {
    return heard == null ? 0 : ENTRY_BYTES + 2L * topic.length() + heard.payload().length;
  }
}
