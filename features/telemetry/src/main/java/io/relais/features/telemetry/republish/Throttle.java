package io.relais.features.telemetry.republish;

import io.relais.formats.Sha256;
import io.relais.rules.rule.Rule;
import io.relais.storage.StreamBlock;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// Remembers what data rules have republished on each topic, for the `throttle` and `on-change`
/// settings.
///
/// Owner: the thread that republishes. Limits: a sixteenth of the heap. At the limit, known topics
/// are kept, and messages on new topics pass unchecked.
public final class Throttle {
  static final int TOPICS_MIN = 200_000;
  private static final int TOPIC_BYTES = 100;

  /// @param neededMillis how long this entry must be kept
  private record Sent(long run, long millis, long arrivalMillis, long content, long neededMillis) {}

  private record Change(long topic, long offset, @Nullable Sent before) {}

  private final Map<Long, Sent> topics = new HashMap<>();
  private final List<Change> unsettled = new ArrayList<>();
  private final MessageDigest digest = Sha256.newDigest();

  private final long topicsMax;
  private final AtomicLong unchecked = new AtomicLong();
  private long sweptMillis;

  public Throttle(long heapBytes) {
    topicsMax = Math.max(TOPICS_MIN, heapBytes / 16 / TOPIC_BYTES);
  }

  /// Whether the `throttle` and `on-change` settings let a message be published. If so, it is
  /// recorded as sent, unless [#settle] later reverts that.
  ///
  /// @param run identifies a rule and an uninterrupted period in which this node has seen all of
  ///   that rule's messages
  /// @param earlierMillis how long the message has waited at another site
  public boolean passes(
      long run,
      Rule.Republish rule,
      Reshaper.Output output,
      StreamBlock.Entry cause,
      long earlierMillis) {
    if (!rule.onChange() && rule.throttle().isZero()) {
      return true;
    }
    long topic = run + hash(output.message().topicBytes());
    long content = rule.onChange() ? hash(output.content()) : 0;
    long millis = cause.arrivalMillis() - earlierMillis;
    Sent last = topics.get(topic);
    boolean deletes = output.message().retain() && output.content().length == 0;
    if (last != null && !deletes) {
      // An earlier reading comes from another site's backlog, or after the clock was set back.
      long age =
          millis >= last.millis
              ? millis - last.millis
              : Math.abs(cause.arrivalMillis() - last.arrivalMillis);
      // An unchanged value must be republished before it expires.
      boolean isFresh = rule.expiry() == null || age < rule.expiry().toMillis() / 2;
      if (age < rule.throttle().toMillis()
          || (rule.onChange() && content == last.content && isFresh)) {
        return false;
      }
    }
    if (last == null && !hasRoom(cause.arrivalMillis())) {
      unchecked.incrementAndGet();
      return true;
    }
    unsettled.add(new Change(topic, cause.offset(), last));
    long needed =
        Math.max(rule.throttle().toMillis(), rule.onChange() ? TimeUnit.DAYS.toMillis(1) : 0);
    topics.put(topic, new Sent(run, millis, cause.arrivalMillis(), content, needed));
    return true;
  }

  private boolean hasRoom(long nowMillis) {
    if (topics.size() >= topicsMax && Math.abs(nowMillis - sweptMillis) >= 1_000) {
      sweptMillis = nowMillis;
      topics.values().removeIf(sent -> nowMillis - sent.arrivalMillis >= sent.neededMillis);
    }
    return topics.size() < topicsMax;
  }

  /// Forgets the topics that [#passes] has recorded for `run`.
  ///
  /// @param run identifies a period, now ended, in which this node saw all messages of one data
  ///   rule
  public void forget(long run) {
    topics.values().removeIf(sent -> sent.run == run);
  }

  /// Returns how many messages were published without the `throttle` and `on-change` checks,
  /// because too many topics were already being tracked. May be called from any thread.
  public long unchecked() {
    return unchecked.get();
  }

  /// Confirms what [#passes] has recorded since the last call, or reverts it for messages that were
  /// not published after all.
  ///
  /// @param below the offset (sequence number) of the first input message whose output was not
  ///   published
  public void settle(long below) {
    for (Change change : unsettled.reversed()) {
      if (change.offset >= below) {
        topics.compute(change.topic, (unused, unused2) -> change.before);
      }
    }
    unsettled.clear();
  }

  private long hash(byte[] bytes) {
    return ByteBuffer.wrap(digest.digest(bytes)).getLong();
  }
}
