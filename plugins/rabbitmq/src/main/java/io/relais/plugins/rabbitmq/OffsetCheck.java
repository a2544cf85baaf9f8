package io.relais.plugins.rabbitmq;

import static java.util.Objects.requireNonNullElse;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.DefaultConsumer;
import com.rabbitmq.client.Envelope;
import io.relais.runtime.Clock;
import io.relais.spi.Source;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Moves a saved offset back if its stream was created again, or has lost its newest messages. AMQP
/// gives a stream no identity, and RabbitMQ accepts any offset without an error. But the source
/// cannot have read a message that was written after it reached its offset, so this class asks for
/// the first such message.
///
/// Owner: the source's thread.
record OffsetCheck(Channel channel, StreamOffset offset, Clock clock) {
  private static final Logger LOG = LoggerFactory.getLogger(OffsetCheck.class);
  private static final long POLL_MILLIS = 20;
  private static final long NONE = Long.MAX_VALUE;

  /// A consumer that only notes the offset of its first message. The connection's thread calls it.
  private static final class Probe extends DefaultConsumer {
    private volatile long first = NONE;
    private volatile boolean hasEnded;
    private volatile boolean isQueueGone;

    Probe(Channel channel) {
      super(channel);
    }

    @Override
    public void handleDelivery(
        String tag, Envelope envelope, AMQP.BasicProperties properties, byte[] body) {
      Map<String, Object> headers = requireNonNullElse(properties.getHeaders(), Map.of());
      if (headers.get(StreamOffset.HEADER) instanceof Number position) {
        first = Math.min(first, position.longValue());
      }
    }

    @Override
    public void handleCancelOk(String tag) {
      hasEnded = true;
    }

    @Override
    public void handleCancel(String tag) {
      isQueueGone = true;
    }
  }

  /// Returns when the offset is right. While the stream has nothing to read, that can take until
  /// its next message, so this method reports the source as connected.
  void run() throws IOException, InterruptedException {
    Source.Context context = offset.context();
    long next = offset.next();
    Instant reachedAt = context.positionReachedAt();
    Instant startedAt = clock.instant();
    channel.basicQos(1);
    var newer = new Probe(channel);
    String tag = consume(newer, reachedAt == null ? "next" : intervalSince(reachedAt));
    // RabbitMQ does not say that a consumer has nothing to read. But it serves the consumers of a
    // channel together, so once the second has a message, the first has one too, or none exists.
    var lastRead = new Probe(channel);
    consume(lastRead, next - 1);
    context.onConnected();
    await(newer, () -> newer.first != NONE || lastRead.first != NONE);
    channel.basicCancel(tag);
    await(newer, () -> newer.hasEnded);
    if (newer.first < next) {
      // Version 1 saved no time, so the earlier messages can be unread too.
      long unread = reachedAt == null ? 0 : newer.first;
      LOG.warn(
          "The stream {} was created again or has lost messages, so the source {} continues at"
              + " offset {} instead of {}",
          offset.queue(),
          context.name(),
          unread,
          next);
      offset.moveTo(unread, requireNonNullElse(reachedAt, startedAt));
    } else if (reachedAt == null) {
      offset.moveTo(next, startedAt);
    }
  }

  /// Expresses a time as an age, which stays right if the clock of RabbitMQ differs from that of
  /// Relais. RabbitMQ takes only whole seconds, so this method waits until the age is one.
  private String intervalSince(Instant time) throws InterruptedException {
    long millis = Math.max(0, Duration.between(time, clock.instant()).toMillis());
    TimeUnit.MILLISECONDS.sleep(1_000 - millis % 1_000);
    return (millis / 1_000 + 1) + "s";
  }

  private String consume(Probe probe, Object from) throws IOException {
    return channel.basicConsume(offset.queue(), false, Map.of(StreamOffset.HEADER, from), probe);
  }

  private void await(Probe probe, BooleanSupplier isDone) throws IOException, InterruptedException {
    while (!isDone.getAsBoolean()) {
      if (!channel.isOpen()) {
        throw channel.getCloseReason();
      }
      if (probe.isQueueGone) {
        throw offset.onQueueGone();
      }
      if (!offset.context().isActive()) {
        throw new IOException("the source has stopped");
      }
      TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
    }
  }
}
