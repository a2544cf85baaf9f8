package io.relais.plugins.redis;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import redis.clients.jedis.Connection;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.JedisClientConfig;
import redis.clients.jedis.PushConsumerChain;
import redis.clients.jedis.exceptions.JedisConnectionException;
import redis.clients.jedis.util.RedisInputStream;

/// A connection that skips oversized lists in responses. Redis can only limit the number of entries
/// that it sends, and a single entry can be larger than the heap.
///
/// Owner: one thread. Limits: the total size of the strings in one list.
final class BoundedConnection extends Connection {
  /// The placeholder for a skipped list in a response.
  enum Skipped {
    TOO_LARGE
  }

  private static final int STRING_OVERHEAD_BYTES = 32;

  private final long listBytesMax;

  BoundedConnection(HostAndPort address, JedisClientConfig config, long listBytesMax) {
    super(address, config);
    this.listBytesMax = listBytesMax;
  }

  @Override
  protected @Nullable Object protocolRead(RedisInputStream in, PushConsumerChain pushes) {
    try {
      // `listBytesMax` is still 0 during the login, which runs in the superclass constructor.
      return listBytesMax > 0 && in.peek((byte) '*')
          ? list(in, pushes)
          : super.protocolRead(in, pushes);
    } catch (IOException e) {
      throw new JedisConnectionException(e);
    }
  }

  private @Nullable Object list(RedisInputStream in, PushConsumerChain pushes) throws IOException {
    int count = length(in);
    List<@Nullable Object> all = new ArrayList<>();
    long bytes = 0;
    for (int i = 0; i < count; i++) {
      if (!in.peek((byte) '$')) {
        all.add(protocolRead(in, pushes));
        continue;
      }
      int length = length(in);
      bytes += (long) length + STRING_OVERHEAD_BYTES;
      if (length < 0) {
        all.add(null);
      } else if (bytes > listBytesMax) {
        skip(in, length + 2L);
      } else {
        all.add(in.readNBytes(length));
        skip(in, 2); // CR LF
      }
    }
    if (count < 0) {
      return null;
    }
    return bytes > listBytesMax ? Skipped.TOO_LARGE : all;
  }

  /// @return the length, or -1 for a null value
  private static int length(RedisInputStream in) {
    in.readByte(); // the type marker
    return in.readIntCrLf();
  }

  /// Skips bytes by reading them, because the stream's own `skip` bypasses its buffer.
  private static void skip(RedisInputStream in, long bytes) {
    for (long i = 0; i < bytes; i++) {
      in.readByte();
    }
  }
}
