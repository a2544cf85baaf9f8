package io.relais.rules;

import io.relais.rules.rule.Unreadable;
import io.relais.storage.StreamBlock;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The errors of one data rule since the node started. The rule's messages are read separately for
/// each of its sinks, but the error of a message is counted only once.
///
/// Owner: any thread; the state is guarded by this object's lock. Limits: the last [#KEPT]
/// messages, each truncated to [#BYTES_MAX].
public final class RuleErrors {
  private static final int KEPT = 5;
  private static final int BYTES_MAX = 1_024;

  /// A message that could not be read or delivered.
  public record Unread(Instant time, String topic, byte[] payload, String reason, String detail) {
    static Unread cut(Instant time, String topic, byte[] payload, String reason, String detail) {
      return new Unread(
          time,
          topic.substring(0, Math.min(BYTES_MAX, topic.length())),
          truncate(payload),
          reason,
          detail);
    }
  }

  private final Map<String, Long> counts = new TreeMap<>();
  private final ArrayDeque<Unread> unread = new ArrayDeque<>();
  // For each error reason, the offset (sequence number) of the first message that has not been
  // counted yet. Each sink reads the same messages, so this avoids counting a message once per
  // sink.
  private final Map<String, Long> countedBelow = new HashMap<>();
  private @Nullable LastError last;
  private @Nullable Instant lastDrop;
  private final Map<String, Instant> lastByReason = new HashMap<>();

  public synchronized void onUnreadable(StreamBlock.Entry entry, Unreadable error) {
    if (count(entry, error)) {
      // Omit the detail, because it can quote the payload, and users with the viewer role can see
      // this error.
      last = LastError.now("A message could not be read (" + error.reason() + ")");
      lastDrop = last.at();
      lastByReason.put(error.reason(), Instant.ofEpochMilli(entry.arrivalMillis()));
    }
  }

  /// Whether a message that has arrived after a given time was unreadable for this reason.
  public synchronized boolean hasFailedSince(String reason, Instant time) {
    return lastByReason.getOrDefault(reason, time).isAfter(time);
  }

  /// Counts an outcome that may be intended, such as a message that yields no point. Unlike
  /// [#onUnreadable], this does not set the last error.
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
      // Make room in the list of failed messages. Remove the oldest message whose reason would
      // still appear in the list, so that a frequent error never displaces the only example of a
      // rare error. If there is no such message, remove the oldest of all.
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

  /// Truncates a payload to [#BYTES_MAX] without splitting a UTF-8 character.
  private static byte[] truncate(byte[] payload) {
    int end = Math.min(BYTES_MAX, payload.length);
    while (end < payload.length && end > BYTES_MAX - 3 && (payload[end] & 0xC0) == 0x80) {
      end--;
    }
    return Arrays.copyOf(payload, end);
  }

  public synchronized void onSinkError(String sink, String message) {
    last = LastError.now(sink + ": " + message);
  }

  public synchronized void onRejected(String sink, String reason) {
    last = LastError.now(sink + ": " + reason);
    lastDrop = last.at();
  }

  /// Returns when a message was last unreadable or a sink rejected a point, or null if never.
  public synchronized @Nullable Instant lastDrop() {
    return lastDrop;
  }

  /// Returns the number of unreadable messages by reason.
  public synchronized Map<String, Long> counts() {
    return new TreeMap<>(counts);
  }

  /// Returns the most recent unreadable messages, newest first.
  public synchronized List<Unread> unread() {
    return List.copyOf(unread);
  }

  public synchronized @Nullable LastError last() {
    return last;
  }
}
