package io.relais.plugins.rabbitmq;

import io.relais.spi.Source;
import java.io.IOException;
import java.time.Instant;
import java.util.Date;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A source's position in a stream queue, which RabbitMQ does not track for AMQP consumers. The
/// saved position is the next offset. Until the first message arrives, it is `@` followed by the
/// time of the first connection. An offset is saved with the arrival time and the checksum of the
/// message before it, for [OffsetCheck].
record StreamOffset(String queue, Source.Context context) {
  static final String HEADER = "x-stream-offset";

  private @Nullable String saved() {
    String all = context.position();
    return all != null && all.startsWith(queue + "\n") ? all.substring(queue.length() + 1) : null;
  }

  private void save(Object position) throws IOException, InterruptedException {
    context.savePosition(queue + "\n" + position);
  }

  /// Returns the consumer arguments for resuming at the saved position.
  Map<String, Object> arguments() {
    String saved = saved();
    if (saved == null) {
      return Map.of(HEADER, "next");
    }
    return Map.of(
        HEADER,
        saved.startsWith("@") ? Date.from(Instant.parse(saved.substring(1))) : Long.valueOf(saved));
  }

  void onConsuming(Instant since) throws IOException, InterruptedException {
    if (saved() == null) {
      save("@" + since);
    }
  }

  /// Called when the queue does not exist, or is not a stream. Saves offset 0, so that if a stream
  /// with this name is created later, the source reads it from its first message.
  void onStreamMissing() throws IOException, InterruptedException {
    save(0);
  }

  /// Called when RabbitMQ has cancelled a consumer. Returns the error that ends the run.
  IOException onQueueGone() throws IOException, InterruptedException {
    onStreamMissing();
    return new IOException("the queue %s is gone".formatted(queue));
  }

  /// Returns the next offset, or 0 if the source has not read a message of this stream.
  long next() {
    return arguments().get(HEADER) instanceof Long next ? next : 0;
  }

  void moveTo(long next, Instant reachedAt, long checksum)
      throws IOException, InterruptedException {
    context.savePosition(queue + "\n" + next, reachedAt, checksum);
  }

  /// @param receivedAt when the last message arrived
  /// @param checksum that of the last message
  void onPublished(long first, long last, Instant receivedAt, long checksum)
      throws IOException, InterruptedException {
    if (arguments().get(HEADER) instanceof Long expected && first > expected) {
      context.onLost(
          first - expected,
          "RabbitMQ deleted up to %d messages of the stream %s before Relais could read them"
              .formatted(first - expected, queue));
    }
    moveTo(last + 1, receivedAt, checksum);
  }
}
