package io.relais.broker.settings;

import io.relais.protocol.DelayedTopic;
import io.relais.protocol.Topics;
import io.relais.storage.Message;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// The current `mqtt.topic-options` of a node, which also apply to clients that are connected
/// already.
///
/// Owner: any thread.
public final class LiveTopicOptions {
  /// After the clock has stepped back by more than this, stamps follow the clock again.
  private static final long AHEAD_MICROS_MAX = TimeUnit.SECONDS.toMicros(1);

  private final AtomicLong lastMicros = new AtomicLong();
  private final InstantSource clock;
  private volatile List<TopicOptions> entries;

  public LiveTopicOptions(List<TopicOptions> entries, InstantSource clock) {
    this.entries = entries;
    this.clock = clock;
  }

  public void set(List<TopicOptions> next) {
    entries = next;
  }

  /// @param topic a published topic, which may begin with `$delayed/`
  public @Nullable TopicOptions of(String topic) {
    List<TopicOptions> current = entries;
    return current.isEmpty() || Topics.isReserved(topic)
        ? null
        : TopicOptions.find(current, DelayedTopic.inner(topic));
  }

  /// Adds the expiry and the stamp to a message that has just arrived. A delayed message is stamped
  /// with the time at which it is due.
  public Message apply(TopicOptions options, Message message, long nowMillis, boolean isTrusted) {
    DelayedTopic delayed = DelayedTopic.parse(message.topic());
    Instant arrival = options.timestamp() ? nextStamp() : Instant.EPOCH;
    return options.applyTo(
        message,
        nowMillis,
        arrival.plusSeconds(delayed == null ? 0 : delayed.seconds()),
        isTrusted);
  }

  /// No two stamps are equal, because a database would take their readings for one.
  private Instant nextStamp() {
    long now = ChronoUnit.MICROS.between(Instant.EPOCH, clock.instant());
    long micros =
        lastMicros.updateAndGet(
            last -> last < now || last - now > AHEAD_MICROS_MAX ? now : last + 1);
    return Instant.EPOCH.plus(micros, ChronoUnit.MICROS);
  }
}
