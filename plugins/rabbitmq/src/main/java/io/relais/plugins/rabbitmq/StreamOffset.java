package io.relais.plugins.rabbitmq;

import io.relais.spi.Source;
import java.io.IOException;
import java.time.Instant;
import java.util.Date;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A source's position in a stream queue, which RabbitMQ does not track for AMQP consumers. The
/// saved position is the next offset. Until the first message arrives, it is `@` followed by the
/// time of the first connection.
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

  /// Called when the queue does not exist. Saves offset 0, so that if the queue is created later,
  /// the source reads it from its first message.
  void onQueueMissing() throws IOException, InterruptedException {
    save(0);
  }

  void onPublished(long first, long last) throws IOException, InterruptedException {
    if (arguments().get(HEADER) instanceof Long expected && first > expected) {
      context.onLost(
          first - expected,
          "RabbitMQ deleted up to %d messages of the stream %s before Relais could read them"
              .formatted(first - expected, queue));
    }
    save(last + 1);
  }
}
