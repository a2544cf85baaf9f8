package io.relais.plugins.redis;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.relais.cluster.log.LogServer;
import io.relais.connectors.Remote;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.Protocol.Command;
import redis.clients.jedis.StreamEntryID;
import redis.clients.jedis.exceptions.JedisException;
import redis.clients.jedis.params.XReadParams;
import redis.clients.jedis.params.XTrimParams;
import redis.clients.jedis.resps.StreamEntryBinary;

/// The log of a cluster, stored as a stream in Redis 7 or later. The record with index N has the ID
/// `0-N`. Redis can lose confirmed records during a failover, regardless of its settings.
///
/// @param replicas the number of replicas that must confirm a record
public record RedisLog(Remote remote, String stream, int replicas) implements LogServer {
  private static final int RECORDS_AT_ONCE = 8; // few, because each record can be large

  @Override
  public String type() {
    return "redis";
  }

  @Override
  public boolean isReplicated() {
    return false;
  }

  @Override
  public Duration timeout() {
    return remote.timeout();
  }

  /// Redis has no command that creates an empty stream, so this adds an entry and deletes it.
  @Override
  public void create() throws IOException {
    Jedis redis = Redis.connect(remote, Redis.onlyPrimary(remote));
    try {
      if (!redis.exists(stream)) {
        redis.sendCommand(Command.XADD, stream, "MAXLEN", "0", "0-1", "record", "");
      }
    } catch (JedisException e) {
      throw remote.failure(e);
    } finally {
      Redis.close(redis);
    }
  }

  @Override
  public Connection connect(long from) throws IOException {
    HostAndPort primary = Redis.onlyPrimary(remote);
    Jedis reading = Redis.connect(remote, primary);
    try {
      if (!reading.exists(stream)) {
        throw missing();
      }
      long last = reading.xinfoStream(stream).getLastGeneratedId().getSequence();
      return new Link(reading, Redis.connect(remote, primary), Math.clamp(from - 1, 0, last));
    } catch (IOException | JedisException e) {
      Redis.close(reading);
      throw e instanceof IOException known ? known : remote.failure(e);
    }
  }

  @Override
  public String toString() {
    return "the stream %s at %s".formatted(stream, remote.url());
  }

  private static byte[] bytes(String text) {
    return text.getBytes(UTF_8);
  }

  private final class Link implements Connection {
    private final Jedis reading;
    private final Jedis writing;
    private long last;

    Link(Jedis reading, Jedis writing, long last) {
      this.reading = reading;
      this.writing = writing;
      this.last = last;
    }

    @Override
    public void append(byte[] record) throws IOException {
      try {
        requireOpen(writing);
        @Nullable Object id =
            writing.sendCommand(
                Command.XADD,
                bytes(stream),
                bytes("NOMKSTREAM"),
                bytes("0-*"),
                bytes("record"),
                record);
        if (id == null) {
          throw missing();
        }
        long confirmed =
            replicas == 0 ? 0 : writing.waitReplicas(replicas, remote.timeoutMillis() / 2);
        if (confirmed < replicas) {
          throw new IOException(
              "%s: %d replicas confirmed, but cluster.log.replicas is %d. Start the replicas, or change that setting to 0 if there are none"
                  .formatted(remote.url(), confirmed, replicas));
        }
      } catch (JedisException e) {
        throw remote.failure(e);
      }
    }

    @Override
    public List<Stored> read() throws IOException {
      var readParams =
          XReadParams.xReadParams().count(RECORDS_AT_ONCE).block((int) READ_WAIT.toMillis());
      List<Stored> records = new ArrayList<>();
      try {
        var streams =
            reading.xreadBinary(readParams, Map.of(bytes(stream), new StreamEntryID(0, last)));
        if (streams != null && !streams.isEmpty()) {
          for (StreamEntryBinary entry : streams.getFirst().getValue()) {
            if (entry.getID().getTime() != 0) {
              throw new IOException("Another program writes to " + RedisLog.this);
            }
            last = entry.getID().getSequence();
            records.add(new Stored(last, entry.getFields().values().iterator().next()));
          }
        }
      } catch (JedisException e) {
        throw remote.failure(e);
      }
      return records;
    }

    @Override
    public void deleteBefore(long index) throws IOException {
      try {
        requireOpen(writing);
        writing.xtrim(stream, XTrimParams.xTrimParams().minId("0-" + index));
      } catch (JedisException e) {
        throw remote.failure(e);
      }
    }

    /// Throws if the connection is closed. Without this check, Jedis would reconnect automatically.
    private void requireOpen(Jedis redis) throws IOException {
      if (!redis.isConnected()) {
        throw new IOException(remote.url() + ": the connection is closed");
      }
    }

    /// Disconnects without flushing, because a flush would block if the server is not reading.
    @Override
    public void close() {
      for (Jedis redis : List.of(reading, writing)) {
        try {
          redis.getConnection().forceDisconnect();
        } catch (IOException e) {
          LoggerFactory.getLogger(RedisLog.class).debug("Closing failed: {}", e.toString());
        }
      }
    }
  }
}
