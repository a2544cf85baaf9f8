package io.relais.plugins.redis;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.relais.connectors.Watchdog;
import io.relais.connectors.message.Envelope;
import io.relais.connectors.message.Packing;
import io.relais.connectors.message.Template;
import io.relais.spi.Batch;
import io.relais.spi.Sink;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.Pipeline;
import redis.clients.jedis.exceptions.JedisDataException;
import redis.clients.jedis.exceptions.JedisException;
import redis.clients.jedis.params.XAddParams;

/// Adds entries to streams in Redis.
///
/// Owner: the thread of its follower, which waits while a [Watchdog] sends.
final class RedisSink implements Sink {
  static final String PAYLOAD = "payload";

  /// The bytes between two waits for answers. They usually fit into the socket.
  private static final int PART_BYTES = 128 << 10;

  private final RedisSinkSettings to;
  private final Template stream;
  private @Nullable Jedis redis;

  RedisSink(RedisSinkSettings to) {
    this.to = to;
    this.stream = new Template(to.stream());
  }

  @Override
  public boolean needsPoints() {
    return to.format() == Packing.POINT;
  }

  @Override
  public void write(Batch batch, Rejections rejections) throws IOException, InterruptedException {
    if (redis == null) {
      redis = Redis.connect(to.remote());
    }
    Jedis open = redis;
    List<Envelope> all = to.format().pack(batch);
    List<String> rejected = new ArrayList<>();
    try {
      Watchdog.run(to.remote(), onProgress -> send(open.pipelined(), all, rejected, onProgress));
    } catch (IOException | JedisException e) {
      close();
      throw to.remote().failure(e);
    }
    rejected.forEach(why -> rejections.add(1, why));
  }

  private void send(
      Pipeline pipeline, List<Envelope> all, List<String> rejected, Runnable onProgress) {
    XAddParams trimming =
        to.maxLength() == 0
            ? new XAddParams()
            : new XAddParams().maxLen(to.maxLength()).approximateTrimming();
    long bytes = 0;
    for (Envelope one : all) {
      pipeline.xadd(stream.fill(one::value).getBytes(UTF_8), trimming, fields(one));
      bytes += one.body().length + 128L;
      if (bytes > PART_BYTES) {
        await(pipeline, rejected);
        bytes = 0;
      }
      onProgress.run();
    }
    await(pipeline, rejected);
  }

  @SuppressWarnings("ArrayAsKeyOfSetOrMap") // Jedis only iterates over it
  private static Map<byte[], byte[]> fields(Envelope one) {
    Map<byte[], byte[]> fields = new LinkedHashMap<>();
    one.headers().stream()
        .filter(header -> !header.name().equals(PAYLOAD))
        .forEach(
            header -> fields.put(header.name().getBytes(UTF_8), header.value().getBytes(UTF_8)));
    fields.put(PAYLOAD.getBytes(UTF_8), one.body());
    return fields;
  }

  /// If the name of the stream comes from the topic, one device must not stop the sink with a bad
  /// name.
  private void await(Pipeline pipeline, List<String> rejected) {
    for (Object answer : pipeline.syncAndReturnAll()) {
      if (answer instanceof JedisDataException e) {
        if (stream.names().isEmpty() || !String.valueOf(e.getMessage()).startsWith("WRONGTYPE")) {
          throw e;
        }
        rejected.add("The key for a message exists in Redis, and is not a stream");
      }
    }
  }

  @Override
  public void close() {
    Redis.close(redis);
    redis = null;
  }
}
