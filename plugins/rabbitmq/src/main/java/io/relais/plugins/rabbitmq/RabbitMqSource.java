package io.relais.plugins.rabbitmq;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.Delivery;
import com.rabbitmq.client.ShutdownSignalException;
import io.relais.connectors.Remote;
import io.relais.connectors.message.SourceRecords;
import io.relais.runtime.Clock;
import io.relais.spi.Source;
import io.relais.spi.SourceRecord;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/// Reads a RabbitMQ queue, and acknowledges each message after Relais has accepted it.
record RabbitMqSource(Remote remote, String queue, Conversion conversion, Clock clock)
    implements Source {
  private static final int PREFETCH_BYTES = 64 << 20;
  private static final int PREFETCH_MAX = 500;
  private static final long POLL_MILLIS = 250;

  private record Tagged(long tag, SourceRecord arrival, Instant receivedAt, long checksum) {
    /// Returns the message's offset in a stream, or -1 if it has none.
    long offset() {
      String text = arrival.headers().getOrDefault(StreamOffset.HEADER, "");
      return text.matches("\\d{1,18}") ? Long.parseLong(text) : -1;
    }
  }

  @Override
  public void run(Context context) throws IOException, InterruptedException {
    Connection connection = RabbitMq.connect(remote);
    try {
      read(connection, context);
    } catch (IOException | ShutdownSignalException e) {
      throw RabbitMq.failure(remote, e);
    } finally {
      connection.abort(RabbitMq.CLOSE_MILLIS);
    }
  }

  /// The messages that one consumer has received. The connection's thread adds them.
  private record Inbox(
      Channel channel,
      BlockingQueue<Tagged> delivered,
      AtomicBoolean cancelled,
      boolean isStream) {}

  /// Subscribes as a stream consumer, and falls back to a normal consumer. AMQP cannot query the
  /// type of a queue, but only a stream accepts an offset.
  private Inbox subscribe(Connection connection, StreamOffset offset, Context context)
      throws IOException, InterruptedException {
    Channel channel = connection.createChannel();
    try {
      if (offset.next() > 0) {
        new OffsetCheck(channel, offset, clock).run();
        channel.abort();
        channel = connection.createChannel();
      }
      Instant now = clock.instant();
      Inbox inbox = consume(channel, offset.arguments(), context);
      offset.onConsuming(now);
      return inbox;
    } catch (IOException e) {
      AMQP.Channel.Close close = RabbitMq.closing(channel);
      if (close != null && close.getReplyCode() == AMQP.PRECONDITION_FAILED) {
        offset.onStreamMissing();
        return consume(connection.createChannel(), Map.of(), context);
      }
      if (close != null && close.getReplyText().startsWith("NOT_FOUND - no queue")) {
        offset.onStreamMissing();
      }
      throw e;
    }
  }

  private Inbox consume(Channel channel, Map<String, Object> arguments, Context context)
      throws IOException {
    var inbox =
        new Inbox(channel, new LinkedBlockingQueue<>(), new AtomicBoolean(), !arguments.isEmpty());
    channel.basicQos(Math.clamp(PREFETCH_BYTES / (context.payloadBytesMax() + 1), 1, PREFETCH_MAX));
    channel.basicConsume(
        queue,
        false,
        arguments,
        (unused, delivery) ->
            inbox.delivered.add(
                new Tagged(
                    delivery.getEnvelope().getDeliveryTag(),
                    arrival(delivery, context.payloadBytesMax()),
                    clock.instant(),
                    inbox.isStream
                        ? OffsetCheck.checksum(delivery.getEnvelope(), delivery.getBody())
                        : 0)),
        unused -> inbox.cancelled.set(true));
    return inbox;
  }

  private void read(Connection connection, Context context)
      throws IOException, InterruptedException {
    var offset = new StreamOffset(queue, context);
    Inbox inbox = subscribe(connection, offset, context);
    context.onConnected();
    long idleSinceNanos = clock.nanos();
    while (context.isActive()) {
      Channel channel = inbox.channel;
      Tagged first = inbox.delivered.poll(POLL_MILLIS, TimeUnit.MILLISECONDS);
      if (!channel.isOpen()) {
        throw channel.getCloseReason();
      }
      if (inbox.cancelled.get()) {
        throw offset.onQueueGone();
      }
      if (first != null) {
        List<Tagged> batch = new ArrayList<>(List.of(first));
        inbox.delivered.drainTo(batch);
        BitSet rejected = context.publish(batch.stream().map(Tagged::arrival).toList());
        if (inbox.isStream && first.offset() >= 0) {
          Tagged last = batch.getLast();
          offset.onPublished(first.offset(), last.offset(), last.receivedAt, last.checksum);
          rejected.clear(); // a stream does not support rejecting messages
        }
        acknowledge(channel, batch, rejected);
        idleSinceNanos = clock.nanos();
      } else if (!inbox.isStream && clock.nanos() - idleSinceNanos > remote.timeout().toNanos()) {
        inbox = renew(inbox, context);
        idleSinceNanos = clock.nanos();
      }
    }
  }

  /// Replaces an idle consumer. If a quorum queue is deleted and created again at once, RabbitMQ
  /// does not cancel the consumer, and assigns messages to it that it never delivers. Nothing
  /// reveals that state, and only closing the channel releases those messages.
  private Inbox renew(Inbox idle, Context context) throws IOException {
    // Subscribe first, because RabbitMQ deletes an auto-delete queue that has no consumer.
    Inbox next = consume(idle.channel.getConnection().createChannel(), Map.of(), context);
    idle.channel.abort();
    return next;
  }

  /// Acknowledges or rejects the messages. Rejected messages go to the queue's dead letter
  /// exchange, if it has one.
  private static void acknowledge(Channel channel, List<Tagged> batch, BitSet rejected)
      throws IOException {
    for (int i : rejected.stream().toArray()) {
      channel.basicReject(batch.get(i).tag, false);
    }
    int last = rejected.previousClearBit(batch.size() - 1);
    if (last >= 0) {
      channel.basicAck(batch.get(last).tag, true);
    }
  }

  private SourceRecord arrival(Delivery delivery, int payloadBytesMax) {
    return new SourceRecord(
        conversion.topic(delivery.getEnvelope().getRoutingKey()),
        conversion.headers(delivery.getProperties()),
        SourceRecords.cut(delivery.getBody(), payloadBytesMax));
  }
}
