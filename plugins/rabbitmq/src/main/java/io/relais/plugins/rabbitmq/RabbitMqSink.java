package io.relais.plugins.rabbitmq;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ShutdownSignalException;
import io.relais.connectors.Watchdog;
import io.relais.connectors.message.Envelope;
import io.relais.connectors.message.Packing;
import io.relais.connectors.message.Template;
import io.relais.spi.Batch;
import io.relais.spi.Message;
import io.relais.spi.Sink;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Date;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeoutException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Publishes persistent messages to RabbitMQ, and waits for its confirms.
///
/// Owner: the thread of its follower, which waits while a [Watchdog] sends. The thread of the
/// connection reports the answers.
final class RabbitMqSink implements Sink {
  private static final int SHORT_BYTES_MAX = 255;
  private static final int PERSISTENT = 2;

  /// All headers must fit into one frame, which has 128 KiB.
  private static final int HEADER_BYTES_MAX = 100_000;

  /// Messages between two waits for confirms. After a failure, only these are sent twice.
  private static final int PART_MESSAGES = 500;

  /// The bytes between two waits for answers. They usually fit into the socket.
  private static final int PART_BYTES = 256 << 10;

  private static final Pattern TOO_LARGE =
      Pattern.compile("larger than (?:configured )?max size (\\d{1,10})");

  private final RabbitMqSinkSettings to;
  private final Template routingKey;
  private final ConcurrentNavigableMap<Long, String> unconfirmed = new ConcurrentSkipListMap<>();
  private final Set<String> returned = ConcurrentHashMap.newKeySet();

  /// By stream: the IDs in a failed batch that need not be sent again. A full queue would otherwise
  /// get only the beginning of the batch, forever.
  private final Map<Long, Set<String>> confirmed = new HashMap<>();

  private volatile Set<String> done = ConcurrentHashMap.newKeySet();
  private @Nullable Connection connection;
  private @Nullable Channel channel;
  private long bodyBytesMax = Long.MAX_VALUE;

  RabbitMqSink(RabbitMqSinkSettings to) {
    this.to = to;
    this.routingKey = to.routingKey();
  }

  @Override
  public boolean needsPoints() {
    return to.format() == Packing.POINT;
  }

  @Override
  public void write(Batch batch, Rejections rejections) throws IOException, InterruptedException {
    List<Envelope> all = to.format().pack(batch);
    done = confirmed.computeIfAbsent(batch.stream(), _ -> ConcurrentHashMap.newKeySet());
    done.retainAll(all.stream().map(Envelope::id).collect(Collectors.toSet()));
    returned.clear();
    if (connection == null || !connection.isOpen()) {
      close();
      connection = RabbitMq.connect(to.remote());
    }
    List<String> rejected = new ArrayList<>();
    try {
      Channel open = channel(connection);
      Watchdog.run(to.remote(), onProgress -> send(open, all, rejected, onProgress));
    } catch (IOException | ShutdownSignalException e) {
      close();
      IOException failure = RabbitMq.failure(to.remote(), e);
      Matcher limit = TOO_LARGE.matcher(String.valueOf(failure.getMessage()));
      bodyBytesMax = limit.find() ? Long.parseLong(limit.group(1)) : Long.MAX_VALUE;
      throw failure;
    }
    confirmed.remove(batch.stream());
    rejected.forEach(why -> rejections.add(1, why));
    if (!returned.isEmpty()) {
      rejections.add(
          returned.size(),
          "No queue is bound to %s for the routing key of a message".formatted(to.exchangeName()));
    }
  }

  private Channel channel(Connection open) throws IOException {
    if (channel == null) {
      Channel created = open.createChannel();
      created.confirmSelect();
      created.addReturnListener(one -> returned.add(one.getProperties().getMessageId()));
      created.addConfirmListener(
          (tag, multiple) -> onAnswer(tag, multiple, true),
          (tag, multiple) -> onAnswer(tag, multiple, false));
      channel = created;
    }
    return channel;
  }

  private void onAnswer(long tag, boolean multiple, boolean isAck) {
    Map<Long, String> answered = unconfirmed.subMap(multiple ? 0 : tag, true, tag, true);
    answered.values().stream().filter(id -> isAck && !returned.contains(id)).forEach(done::add);
    answered.clear();
  }

  private void send(Channel open, List<Envelope> all, List<String> rejected, Runnable onProgress)
      throws IOException, InterruptedException {
    int count = 0;
    long bytes = 0;
    for (Envelope one : all) {
      String key = routingKey.fill(name -> one.value(name).replace('/', '.'));
      if (!isShort(key)) {
        rejected.add("A routing key has more than 255 bytes");
      } else if (one.body().length > bodyBytesMax) {
        rejected.add("A message has more than %d bytes (max_message_size)".formatted(bodyBytesMax));
      } else if (!done.contains(one.id())) {
        unconfirmed.put(open.getNextPublishSeqNo(), one.id());
        open.basicPublish(to.exchangeName(), key, true, properties(one), one.body());
        bytes += one.body().length;
        if (++count % PART_MESSAGES == 0 || bytes > PART_BYTES) {
          awaitConfirms(open);
          bytes = 0;
        }
        onProgress.run();
      }
    }
    awaitConfirms(open);
  }

  private void awaitConfirms(Channel open) throws IOException, InterruptedException {
    try {
      if (!open.waitForConfirms(to.remote().timeoutMillis())) {
        throw new IOException("it refused messages; a queue may be full");
      }
    } catch (TimeoutException e) {
      throw new IOException(
          "it did not confirm in time; it may be short of memory or disk space", e);
    }
    // With keys from topics, one device could stop the sink in this way.
    if (!returned.isEmpty() && routingKey.names().isEmpty()) {
      throw new IOException(
          "no queue takes the routing key %s; create or bind one".formatted(routingKey.text()));
    }
  }

  private static AMQP.BasicProperties properties(Envelope one) {
    Map<String, Object> headers = new LinkedHashMap<>();
    long bytes = 0;
    for (Message.UserProperty header : one.headers()) {
      String name = header.name();
      bytes += 6L + (name + header.value()).getBytes(UTF_8).length;
      // RabbitMQ acts on these headers.
      boolean isReserved = name.equals("CC") || name.equals("BCC") || name.startsWith("x-");
      if (!isReserved && isShort(name) && bytes < HEADER_BYTES_MAX) {
        headers.put(name, header.value());
      }
    }
    String type = one.contentType();
    return new AMQP.BasicProperties.Builder()
        .deliveryMode(PERSISTENT)
        .messageId(one.id())
        .contentType(type != null && isShort(type) ? type : null)
        .timestamp(Date.from(Instant.ofEpochMilli(one.timeMillis())))
        .headers(headers)
        .build();
  }

  private static boolean isShort(String text) {
    return text.getBytes(UTF_8).length <= SHORT_BYTES_MAX;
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
