package io.relais.plugins.rabbitmq;

import static java.util.Objects.requireNonNull;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ShutdownSignalException;
import io.relais.connectors.Watchdog;
import io.relais.spi.Batch;
import io.relais.spi.Sink;
import io.relais.spi.toolkit.Receipts;
import io.relais.spi.toolkit.RecordFormat;
import io.relais.spi.toolkit.SinkRecord;
import io.relais.spi.toolkit.Template;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/// Publishes persistent messages to RabbitMQ, and waits for the publisher confirms.
///
/// Owner: its follower's thread, which waits while a [Watchdog] runs the sending. The connection's
/// thread delivers the confirms.
final class RabbitMqSink implements Sink {

  /// The maximum number of messages to send before waiting for confirms. After a failure, only
  /// these messages are sent twice.
  private static final int PART_MESSAGES = 500;

  /// The number of bytes to send before waiting for confirms. This amount usually fits into the
  /// socket buffer.
  private static final int PART_BYTES = 256 << 10;

  private final RabbitMqSinkSettings settings;
  private final Template routingKey;
  private final ConcurrentNavigableMap<Long, SinkRecord> unconfirmed =
      new ConcurrentSkipListMap<>();
  private final Set<String> returned = ConcurrentHashMap.newKeySet();

  private final Receipts<SinkRecord> receipts = new Receipts<>(SinkRecord::id);
  private final Conversion conversion;
  private @Nullable PublishProbe probe;
  private @Nullable Connection connection;
  private @Nullable Channel channel;

  /// How many messages are currently sent before waiting for confirms. After a failure, this number
  /// restarts at one, which limits duplicates. If one queue is full, RabbitMQ refuses a message
  /// that other queues have already accepted, so each retry sends those queues another copy.
  private int partMessages = PART_MESSAGES;

  RabbitMqSink(RabbitMqSinkSettings settings) {
    this.settings = settings;
    this.conversion = new Conversion(settings.dot());
    this.routingKey = settings.routingKey();
  }

  @Override
  public boolean needsPoints() {
    return settings.format() == RecordFormat.POINT;
  }

  @Override
  public void write(Batch batch, Rejections rejections) throws IOException, InterruptedException {
    settings.format().write(batch, receipts, this::send, rejections);
  }

  private void send(List<SinkRecord> all) throws IOException, InterruptedException {
    returned.clear();
    if (connection == null || !connection.isOpen()) {
      close();
      connection = RabbitMq.connect(settings.remote());
      probe = new PublishProbe(connection, settings.exchangeName());
    }
    try {
      Channel open = channel(connection);
      Watchdog.run(settings.remote(), onProgress -> publish(open, all, onProgress));
    } catch (IOException | ShutdownSignalException e) {
      close();
      partMessages = 1;
      throw RabbitMq.failure(settings.remote(), e);
    }
  }

  private Channel channel(Connection open) throws IOException {
    if (channel == null) {
      Channel created = open.createChannel();
      created.confirmSelect();
      created.addReturnListener(message -> returned.add(message.getProperties().getMessageId()));
      created.addConfirmListener(
          (tag, multiple) -> onConfirm(tag, multiple, true),
          (tag, multiple) -> onConfirm(tag, multiple, false));
      channel = created;
    }
    return channel;
  }

  private void onConfirm(long tag, boolean multiple, boolean isAck) {
    Map<Long, SinkRecord> confirmed = unconfirmed.subMap(multiple ? 0 : tag, true, tag, true);
    for (SinkRecord record : confirmed.values()) {
      if (returned.contains(record.id())) {
        receipts.onRefused(
            record,
            "RabbitMQ: no queue matches the routing key %s; create or bind one"
                .formatted(key(record)));
      } else if (isAck) {
        receipts.onStored(record);
      }
    }
    confirmed.clear();
  }

  private String key(SinkRecord record) {
    return routingKey.fill(name -> conversion.key(record.value(name)));
  }

  private void publish(Channel open, List<SinkRecord> all, Runnable onProgress)
      throws IOException, InterruptedException {
    PublishProbe trial = requireNonNull(probe);
    List<String> keys = all.stream().map(this::key).toList();
    Map<String, String> refusals =
        trial.refusals(keys.stream().filter(Conversion::isShort).toList(), onProgress);
    int count = 0;
    long bytes = 0;

    for (int i = 0; i < all.size(); i++) {
      SinkRecord record = all.get(i);
      String key = keys.get(i);
      String refusal =
          Conversion.isShort(key) ? refusals.get(key) : "A routing key has more than 255 bytes";
      refusal = refusal == null ? trial.refusal(key, record.body()) : refusal;
      onProgress.run();
      if (refusal != null) {
        receipts.onRefused(record, refusal);
        continue;
      }

      unconfirmed.put(open.getNextPublishSeqNo(), record);
      open.basicPublish(
          settings.exchangeName(),
          key,
          true,
          conversion.properties(record, open.getConnection().getFrameMax()),
          record.body());
      bytes += record.body().length;
      if (++count >= partMessages || bytes > PART_BYTES) {
        awaitConfirms(open);
        partMessages = Math.min(PART_MESSAGES, 2 * partMessages);
        count = 0;
        bytes = 0;
      }
    }
    awaitConfirms(open);
  }

  private void awaitConfirms(Channel open) throws IOException, InterruptedException {
    try {
      if (!open.waitForConfirms(settings.remote().timeoutMillis())) {
        throw new IOException("it refused messages; a queue may be full");
      }
    } catch (TimeoutException e) {
      throw new IOException(
          "it did not confirm in time; it may be short of memory or disk space", e);
    }
    // With a fixed routing key, no individual message can be at fault, so fail the whole batch.
    if (!returned.isEmpty() && routingKey.names().isEmpty()) {
      throw new IOException(
          "no queue matches the routing key %s; create or bind one".formatted(routingKey.text()));
    }
  }

  @Override
  public void close() {
    if (channel != null) {
      channel.clearConfirmListeners();
    }
    if (connection != null) {
      connection.abort(RabbitMq.CLOSE_MILLIS);
    }
    unconfirmed.clear();
    connection = null;
    channel = null;
  }
}
