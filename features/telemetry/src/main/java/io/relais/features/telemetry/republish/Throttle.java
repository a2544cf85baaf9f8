package io.relais.features.telemetry.republish;

import io.relais.storage.StreamBlock;
import io.relais.telemetry.rule.Rule;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Remembers what rules have published on each topic, for `throttle` and `on-change`.
///
/// Owner: the follower that republishes. Limits: [#TOPICS_MAX]. A forgotten topic takes its next
/// message.
public final class Throttle {
  private static final int TOPICS_MAX = 200_000;

  private record Sent(long millis, long content) {}

  private record Change(long topic, long offset, @Nullable Sent before) {}

  private final LinkedHashMap<Long, Sent> topics = new LinkedHashMap<>();
  private final List<Change> unsettled = new ArrayList<>();
  private final MessageDigest digest;

  public Throttle() {
    try {
      digest = MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("Every JDK has SHA-256", e);
    }
  }

  /// Whether a message may be published. If so, it counts as sent, until [#settle] says otherwise.
  ///
  /// @param run tells apart the rules, and the times in which this node has seen all their messages
  public boolean passes(
      long run, Rule.Republish rule, Reshaper.Output output, StreamBlock.Entry cause) {
    if (!rule.onChange() && rule.throttle().isZero()) {
      return true;
    }
    long topic = run + hash(output.message().topicBytes());
    long content = rule.onChange() ? hash(output.content()) : 0;
    Sent last = topics.get(topic);
    boolean deletes = output.message().retain() && output.content().length == 0;
    if (last != null && !deletes) {
      long age = Math.abs(cause.arrivalMillis() - last.millis); // the clock can be set back
      // A value that stays the same must be renewed before it expires.
      boolean isFresh = rule.expiry() == null || age < rule.expiry().toMillis() / 2;
      if (age < rule.throttle().toMillis()
          || (rule.onChange() && content == last.content && isFresh)) {
        return false;
      }
    }
    unsettled.add(new Change(topic, cause.offset(), last));
    topics.putLast(topic, new Sent(cause.arrivalMillis(), content));
    return true;
  }

  /// @param below the messages from this offset on were not published after all
  public void settle(long below) {
    for (Change one : unsettled.reversed()) {
      if (one.offset >= below) {
        topics.compute(one.topic, (_, _) -> one.before);
      }
    }
    unsettled.clear();
    while (topics.size() > TOPICS_MAX) {
      topics.pollFirstEntry();
    }
  }

  private long hash(byte[] bytes) {
    return ByteBuffer.wrap(digest.digest(bytes)).getLong();
  }
}
