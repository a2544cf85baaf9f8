package io.relais.plugins.redis;

import io.relais.connectors.Remote;
import io.relais.runtime.settings.NewKey;
import io.relais.spi.Embedded;
import io.relais.spi.Key;
import io.relais.spi.Sink;
import io.relais.spi.Violations;
import io.relais.spi.toolkit.ConnectionKeys;
import io.relais.spi.toolkit.RecordFormat;
import io.relais.spi.toolkit.Template;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.exceptions.JedisException;

/// The settings of a sink that writes to Redis streams.
@NewKey(2)
public record RedisSinkSettings(
    @Key(
            value = "Address of the server: `redis://HOST:PORT`, or `rediss://` for TLS.",
            example = "redis://127.0.0.1:6379")
        String url,
    @Key(
            "Redis stream. The name can contain the rule's named topic levels, `{topic}`, `{client}` and"
                + " `{rule}`.")
        String stream,
    @Key(
            value = "Approximate number of entries to keep in each stream. `0` keeps all entries.",
            defaultValue = "0",
            example = "100000")
        long maxLength,
    @Key(value = RecordFormat.MEANING, defaultValue = "message", example = "message")
        RecordFormat format,
    @Key(ConnectionKeys.USERNAME) @Nullable String username,
    @Embedded ConnectionKeys access,
    @Key(value = ConnectionKeys.TIMEOUT, defaultValue = "30s") Duration timeout)
    implements Sink.Settings {
  public RedisSinkSettings {
    var violations = new Violations();
    access.check(violations, Redis::url);
    Template.check(violations, "stream", stream);
    violations.range("max-length", maxLength, 0, Integer.MAX_VALUE);
    violations.throwIfAny();
  }

  Remote remote() {
    return Remote.of(access, Redis::url);
  }

  @Override
  public List<String> levels() {
    return Template.levels(stream);
  }

  @Override
  public String address() {
    return remote().url() + " (" + stream + ")";
  }

  @Override
  public Sink open() {
    return new RedisSink(this);
  }

  @Override
  public String test() throws IOException {
    try (Jedis redis = Redis.connect(remote())) {
      if (new Template(stream).names().isEmpty()) {
        return "The stream %s has %d entries".formatted(stream, redis.xlen(stream));
      }
      redis.ping();
      return "Redis is reachable";
    } catch (JedisException e) {
      throw remote().failure(e);
    }
  }

  @Override
  public String toString() {
    return "RedisSinkSettings[%s]".formatted(address());
  }
}
