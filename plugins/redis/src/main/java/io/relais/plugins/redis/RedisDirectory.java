package io.relais.plugins.redis;

import io.relais.connectors.Remote;
import io.relais.connectors.directory.Directory;
import io.relais.connectors.directory.HashFormat;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.exceptions.JedisException;

/// A user directory in Redis, with one key per user. The key is passed as a single argument of a
/// fixed command, so a user name cannot change the command.
///
/// @param key the key template, which contains [Directory#USERNAME]
public record RedisDirectory(Remote remote, String key, Layout layout, HashFormat format)
    implements Directory {
  /// The Redis data type of a user's key.
  public enum Layout {
    HASH,
    STRING
  }

  @Override
  public String name() {
    return "redis";
  }

  @Override
  public Link connect(Remote remote) throws IOException {
    Jedis redis = Redis.connect(remote);
    return new Link() {
      @Override
      public Finding ask(String username, String clientId, String password) throws IOException {
        List<String> fields;
        try {
          String userKey = key.replace(USERNAME, username);
          fields =
              layout == Layout.STRING
                  ? Arrays.asList(redis.get(userKey), "")
                  : redis.hmget(userKey, "password_hash", "salt");
        } catch (JedisException e) {
          throw new IOException(e);
        }
        String hash = fields.get(0);
        if (hash == null) {
          return new Finding.Unknown();
        }
        return hash.isEmpty()
            ? new Finding.Wrong("the user has no password")
            : new Finding.Stored(format, hash, Objects.requireNonNullElse(fields.get(1), ""));
      }

      @Override
      public void close() {
        Redis.close(redis);
      }
    };
  }
}
