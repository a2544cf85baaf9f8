package io.relais.plugins.rabbitmq;

import static java.util.Objects.requireNonNullElse;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.DefaultConsumer;
import com.rabbitmq.client.Envelope;
import io.relais.runtime.Clock;
import io.relais.spi.Source;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Moves a saved offset back if its stream was created again, or has lost its newest messages. AMQP
/// gives a stream no identity, and RabbitMQ accepts any offset without an error. So this class asks
/// for the last message that the source has read, and for the first message that was written
/// afterwards.
///
/// Owner: the source's thread.
record OffsetCheck(Channel channel, StreamOffset offset, Clock clock) {
  private static final Logger LOG = LoggerFactory.getLogger(OffsetCheck.class);
  private static final long POLL_MILLIS = 20;
  static final long NONE = Long.MAX_VALUE;

  /// The first offsets that RabbitMQ has delivered, or [#NONE].
  ///
  /// @param oldest for the beginning of the stream
  /// @param byAge for the time since the source read its last message. That is wrong if the clock
  ///   of Relais was set while Relais was stopped
  /// @param byDate for the date at which it read that message. That is wrong if the clocks of
  ///   Relais and RabbitMQ differed then, so it counts only if the whole stream looks newer
  /// @param byOffset for the offset of that message
  /// @param isOther whether the message at `byOffset` has another checksum
  record Findings(long oldest, long byAge, long byDate, long byOffset, boolean isOther) {
    /// Returns the offset of the first message that may be unread.
    long unread(long next) {
      long newer = Math.min(byAge, byDate);
      boolean isReplaced =
          byOffset == NONE || byOffset == next - 1 && isOther || byDate == oldest && oldest < next;
      if (byAge >= next && !isReplaced) {
        return next;
      }
      return newer < next ? newer : 0;
    }
  }

  /// A consumer that only notes its first message. The connection's thread calls it.
  private static final class Probe extends DefaultConsumer {
    private volatile long first = NONE;
    private volatile long checksum;
    private volatile boolean hasEnded;
    private volatile boolean isQueueGone;

    Probe(Channel channel) {
      super(channel);
    }

    @Override
    public void handleDelivery(
        String tag, Envelope envelope, AMQP.BasicProperties properties, byte[] body) {
      Map<String, Object> headers = requireNonNullElse(properties.getHeaders(), Map.of());
      if (first == NONE && headers.get(StreamOffset.HEADER) instanceof Number position) {
        checksum = checksum(envelope, body);
        first = position.longValue();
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
    long unread = probe(next, reachedAt).unread(next);
    if (unread < next) {
      LOG.warn(
          "The stream {} was created again or has lost messages, so the source {} continues at"
              + " offset {} instead of {}",
          offset.queue(),
          context.name(),
          unread,
          next);
    }
    if (unread < next || reachedAt == null) {
      offset.moveTo(unread, requireNonNullElse(reachedAt, startedAt), 0);
    }
  }

  /// Never returns 0, which stands for an unknown checksum.
  static long checksum(Envelope envelope, byte[] body) {
    var checksum = new CRC32C();
    checksum.update(envelope.getRoutingKey().getBytes(StandardCharsets.UTF_8));
    checksum.update(body);
    return checksum.getValue() + 1;
  }

  /// @param reachedAt null for a position of version 1
  private Findings probe(long next, @Nullable Instant reachedAt)
      throws IOException, InterruptedException {
    channel.basicQos(1);
    var byAge = new Probe(channel);
    var byDate = new Probe(channel);
    consume(byAge, reachedAt == null ? "next" : intervalSince(reachedAt));
    if (reachedAt != null) {
      consume(byDate, Date.from(reachedAt.plusSeconds(1))); // AMQP drops the milliseconds
    }
    var byOffset = new Probe(channel);
    consume(byOffset, next - 1);
    // RabbitMQ does not say that a consumer has nothing to read. But it serves the consumers of a
    // channel together, so once the last has a message, the others have one too, or none exists.
    var last = new Probe(channel);
    String tag = consume(last, "first");
    offset.context().onConnected();
    await(last, () -> last.first != NONE);
    channel.basicCancel(tag);
    await(last, () -> last.hasEnded);
    long firstByAge = byAge.first;
    long firstByDate = byDate.first;
    if (Math.min(firstByAge, firstByDate) >= next) {
      // A stream that only looks shorter can be a replica that is behind. Its next message tells.
      await(byOffset, () -> byOffset.first != NONE || byAge.first < next - 1);
    }
    long saved = offset.context().positionChecksum();
    return new Findings(
        last.first,
        firstByAge,
        firstByDate,
        byOffset.first,
        saved != 0 && saved != byOffset.checksum);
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
