package io.relais.plugins.rabbitmq;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.Delivery;
import com.rabbitmq.client.LongString;
import com.rabbitmq.client.ShutdownSignalException;
import io.relais.connectors.Remote;
import io.relais.connectors.message.SourceRecords;
import io.relais.spi.Source;
import io.relais.spi.SourceRecord;
import java.io.IOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/// Reads a queue of RabbitMQ, and acknowledges each message after Relais has it.
record RabbitMqSource(Remote remote, String queue) implements Source {
  private static final int PREFETCH_BYTES = 64 << 20;
  private static final int PREFETCH_MAX = 500;
  private static final long POLL_MILLIS = 250;

  private record Tagged(long tag, SourceRecord arrival) {}

  @Override
  public void run(Context context) throws IOException, InterruptedException {
    Connection connection = RabbitMq.connect(remote);
    try {
      read(connection.createChannel(), context);
    } catch (IOException | ShutdownSignalException e) {
      throw RabbitMq.failure(remote, e);
    } finally {
      connection.abort(RabbitMq.CLOSE_MILLIS);
    }
  }

  private void read(Channel channel, Context context) throws IOException, InterruptedException {
    BlockingQueue<Tagged> delivered = new LinkedBlockingQueue<>();
    var cancelled = new AtomicBoolean();
    channel.basicQos(Math.clamp(PREFETCH_BYTES / (context.payloadBytesMax() + 1), 1, PREFETCH_MAX));
    channel.basicConsume(
        queue,
        false,
        (_, one) ->
            delivered.add(
                new Tagged(
                    one.getEnvelope().getDeliveryTag(), arrival(one, context.payloadBytesMax()))),
        _ -> cancelled.set(true));
    context.onConnected();
    while (context.isActive()) {
      Tagged first = delivered.poll(POLL_MILLIS, TimeUnit.MILLISECONDS);
      if (!channel.isOpen()) {
        throw channel.getCloseReason();
      }
      if (cancelled.get()) {
        throw new IOException("the queue %s is gone".formatted(queue));
      }
      if (first != null) {
        List<Tagged> some = new ArrayList<>(List.of(first));
        delivered.drainTo(some);
        acknowledge(channel, some, context.publish(some.stream().map(Tagged::arrival).toList()));
      }
    }
  }

  /// Rejected messages go to the dead letter exchange of the queue, if it has one.
  private static void acknowledge(Channel channel, List<Tagged> some, BitSet rejected)
      throws IOException {
    for (int i : rejected.stream().toArray()) {
      channel.basicReject(some.get(i).tag, false);
    }
    int last = rejected.previousClearBit(some.size() - 1);
    if (last >= 0) {
      channel.basicAck(some.get(last).tag, true);
    }
  }

  private static SourceRecord arrival(Delivery one, int payloadBytesMax) {
    Map<String, String> headers = new TreeMap<>();
    Objects.requireNonNullElse(one.getProperties().getHeaders(), Map.<String, Object>of())
        .forEach(
            (name, value) -> {
              if (value instanceof LongString
                  || value instanceof Number
                  || value instanceof Boolean) {
                headers.put(name, value.toString());
              }
            });
    return new SourceRecord(
        one.getEnvelope().getRoutingKey().replace('.', '/'),
        headers,
        SourceRecords.cut(one.getBody(), payloadBytesMax));
  }
}
