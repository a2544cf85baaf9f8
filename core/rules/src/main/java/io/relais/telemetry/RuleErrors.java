package io.relais.telemetry;

import io.relais.storage.StreamBlock;
import io.relais.telemetry.rule.Unreadable;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// What went wrong with one rule since the node started. Several followers read the same message,
/// and only the first one counts.
///
/// Owner: its lock. Limits: the last [#KEPT] messages, each cut to [#BYTES_MAX].
public final class RuleErrors {
  private static final int KEPT = 5;
  private static final int BYTES_MAX = 1_024;

  /// A message that could not be read or delivered.
  public record Unread(Instant time, String topic, byte[] payload, String reason, String detail) {
    static Unread cut(Instant time, String topic, byte[] payload, String reason, String detail) {
      return new Unread(
          time,
          topic.substring(0, Math.min(BYTES_MAX, topic.length())),
          beginning(payload),
          reason,
          detail);
    }
  }

  private final Map<String, Long> counts = new TreeMap<>();
  private final ArrayDeque<Unread> unread = new ArrayDeque<>();
  private final Map<String, Long> countedBelow = new HashMap<>(); // by reason
  private @Nullable LastError last;

  public synchronized void onUnreadable(StreamBlock.Entry entry, Unreadable error) {
    if (count(entry, error)) {
      // Without the detail: it can quote the payload, and viewers see this.
      last = LastError.now("A message could not be read (" + error.reason() + ")");
    }
  }

  /// For what the rule can do on purpose, like a message that gives no point.
  public synchronized void onNotice(StreamBlock.Entry entry, Unreadable notice) {
    var unused = count(entry, notice);
  }

  private boolean count(StreamBlock.Entry entry, Unreadable error) {
    if (entry.offset() < countedBelow.getOrDefault(error.reason(), 0L)) {
      return false;
    }
    countedBelow.put(error.reason(), entry.offset() + 1);
    counts.merge(error.reason(), 1L, Long::sum);
    if (unread.size() == KEPT) {
      // A frequent reason must not push out the only example of another one.
      unread.remove(
          unread.reversed().stream()
              .filter(
                  candidate ->
                      candidate.reason.equals(error.reason())
                          || unread.stream()
                                  .filter(other -> other.reason.equals(candidate.reason))
                                  .count()
                              > 1)
              .findFirst()
              .orElse(unread.getLast()));
    }
    unread.addFirst(
        Unread.cut(
            Instant.ofEpochMilli(entry.arrivalMillis()),
            entry.message().topic(),
            entry.message().payload(),
            error.reason(),
            String.valueOf(error.getMessage())));
    return true;
  }

  /// Does not cut a character of UTF-8 in two.
  private static byte[] beginning(byte[] payload) {
    int end = Math.min(BYTES_MAX, payload.length);
    while (end < payload.length && end > BYTES_MAX - 3 && (payload[end] & 0xC0) == 0x80) {
      end--;
    }
    return Arrays.copyOf(payload, end);
  }

  public synchronized void onSinkError(String sink, String message) {
    last = LastError.now(sink + ": " + message);
  }

  /// Unreadable messages by reason.
  public synchronized Map<String, Long> counts() {
    return new TreeMap<>(counts);
  }

  /// Newest first.
  public synchronized List<Unread> unread() {
    return List.copyOf(unread);
  }

  public synchronized @Nullable LastError last() {
    return last;
  }
}
