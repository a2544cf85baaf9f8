package io.relais.plugins.redis;

import io.relais.cluster.log.LogServer;
import io.relais.connectors.LogKeys;
import io.relais.connectors.Remote;
import io.relais.spi.Embedded;
import io.relais.spi.Key;
import io.relais.spi.Violations;
import io.relais.spi.toolkit.ConnectionKeys;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// The settings of a Redis stream that stores the log of a cluster.
public record RedisLogSettings(
    @Key(
            value = "Address of the server: `redis://HOST:PORT`, or `rediss://` for TLS.",
            example = "redis://127.0.0.1:6379")
        String url,
    @Key(value = "Redis stream.", defaultValue = "relais-log") String stream,
    @Key(
            value = "How many replicas must confirm an entry, up to 15. Use 0 if there are none.",
            defaultValue = "1")
        int replicas,
    @Key(ConnectionKeys.USERNAME) @Nullable String username,
    @Embedded ConnectionKeys access,
    @Key(value = LogKeys.TIMEOUT, defaultValue = "5s") Duration timeout)
    implements LogServer.Settings {
  public RedisLogSettings {
    var violations = new Violations();
    LogKeys.check(access, violations, Redis::url);
    violations.text("stream", stream);
    violations.range("replicas", replicas, 0, 15);
    violations.throwIfAny();
  }

  @Override
  public LogServer server() {
    return new RedisLog(Remote.of(access, Redis::url), stream, replicas);
  }

  @Override
  public String toString() {
    return "RedisLogSettings[%s]".formatted(url);
  }
}
