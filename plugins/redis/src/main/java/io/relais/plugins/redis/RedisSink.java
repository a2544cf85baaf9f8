package io.relais.plugins.redis;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.relais.connectors.Watchdog;
import io.relais.spi.Batch;
import io.relais.spi.Sink;
import io.relais.spi.toolkit.Receipts;
import io.relais.spi.toolkit.RecordFormat;
import io.relais.spi.toolkit.SinkRecord;
import io.relais.spi.toolkit.Template;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.Pipeline;
import redis.clients.jedis.exceptions.JedisConnectionException;
import redis.clients.jedis.exceptions.JedisDataException;
import redis.clients.jedis.exceptions.JedisException;
import redis.clients.jedis.params.XAddParams;

/// Adds entries to Redis streams.
///
/// Owner: the thread that delivers data to this sink, which waits while a [Watchdog] does the
/// sending.
final class RedisSink implements Sink {
  static final String PAYLOAD = "payload";

  /// The maximum number of bytes to pipeline before waiting for the responses. This amount usually
  /// fits into the socket's buffer.
  private static final int PART_BYTES = 128 << 10;

  /// Entries up to this size fit within even the lowest size limit that Redis can be configured
  /// with for a value or a command. A larger entry may exceed the limit, which makes Redis close
  /// the connection.
  private static final int SAFE_BYTES = 1_000_000;

  private static final int HANG_UPS_MAX = 3;

  /// Matches the errors that concern a single key or entry. All other errors concern the server,
  /// for example `OOM`, `READONLY`, `LOADING`, `BUSY`, `MISCONF` and `NOREPLICAS`.
  private static final Pattern REFUSAL =
      Pattern.compile("WRONGTYPE|NOPERM.*\\bkeys?\\b|ERR.*(exhausted|too large|exceeds maximum)");

  private final Receipts<SinkRecord> receipts = new Receipts<>(SinkRecord::id);
  private final RedisSinkSettings settings;
  private final Template stream;
  private @Nullable Jedis redis;

  RedisSink(RedisSinkSettings settings) {
    this.settings = settings;
    this.stream = new Template(settings.stream());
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
    for (int from = 0, below; from < all.size(); from = below) {
      long bytes = all.get(from).bytes();
      for (below = from + 1;
          below < all.size() && bytes + all.get(below).bytes() <= PART_BYTES;
          below++) {
        bytes += all.get(below).bytes();
      }
      sendPart(all.subList(from, below), bytes > SAFE_BYTES);
    }
  }

  /// @param isLarge whether `part` is a single record that may exceed a Redis size limit
  private void sendPart(List<SinkRecord> part, boolean isLarge)
      throws IOException, InterruptedException {
    for (int hangUps = 0; hangUps < HANG_UPS_MAX; hangUps++) {
      if (redis == null) {
        redis = Redis.connect(settings.remote());
      }
      Jedis open = redis;
      try {
        Watchdog.run(settings.remote(), unused -> add(open.pipelined(), part));
        return;
      } catch (IOException | JedisException e) {
        close();
        if (!isLarge || !isHangUp(e)) {
          throw settings.remote().failure(e);
        }
      }
    }
    receipts.onRefused(
        part.getFirst(),
        "Redis closes the connection when sent an entry of %d bytes (proto-max-bulk-len, client-query-buffer-limit)"
            .formatted(part.getFirst().body().length));
  }

  private static boolean isHangUp(Exception e) {
    return e instanceof JedisConnectionException
        ? !(e.getCause() instanceof SocketTimeoutException)
        : String.valueOf(e.getMessage()).contains("Protocol error");
  }

  private void add(Pipeline pipeline, List<SinkRecord> part) {
    XAddParams trimming =
        settings.maxLength() == 0
            ? new XAddParams()
            : new XAddParams().maxLen(settings.maxLength()).approximateTrimming();
    part.forEach(
        record ->
            pipeline.xadd(stream.fill(record::value).getBytes(UTF_8), trimming, fields(record)));
    List<Object> responses = pipeline.syncAndReturnAll();
    JedisDataException failure = null;
    for (int i = 0; i < responses.size(); i++) {
      SinkRecord record = part.get(i);
      if (!(responses.get(i) instanceof JedisDataException e)) {
        receipts.onStored(record);
      } else if (REFUSAL.matcher(String.valueOf(e.getMessage())).lookingAt()) {
        receipts.onRefused(
            record,
            "Redis refused an entry for %s: %s"
                .formatted(stream.fill(record::value), e.getMessage()));
      } else {
        failure = e;
      }
    }
    if (failure != null) {
      throw failure;
    }
  }

  @SuppressWarnings("ArrayAsKeyOfSetOrMap") // Jedis only iterates over the map
  private static Map<byte[], byte[]> fields(SinkRecord record) {
    Map<byte[], byte[]> fields = new LinkedHashMap<>();
    record.headers().stream()
        .filter(header -> !header.name().equals(PAYLOAD))
        .forEach(
            header -> fields.put(header.name().getBytes(UTF_8), header.value().getBytes(UTF_8)));
    fields.put(PAYLOAD.getBytes(UTF_8), record.body());
    return fields;
  }

  @Override
  public void close() {
    Redis.close(redis);
    redis = null;
  }
}
