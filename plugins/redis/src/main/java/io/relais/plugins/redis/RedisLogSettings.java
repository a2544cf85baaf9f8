package io.relais.plugins.redis;

import io.relais.cluster.log.LogServer;
import io.relais.connectors.RemoteKeys;
import io.relais.server.config.Embedded;
import io.relais.spi.Key;
import io.relais.spi.Violations;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// A stream in Redis that keeps the log of a cluster.
public record RedisLogSettings(
    @Key(
            value = "Address of the server: `redis://HOST:PORT`, or `rediss://` for TLS.",
            example = "redis://127.0.0.1:6379")
        String url,
    @Key(value = "Stream in Redis.", defaultValue = "relais-log") String stream,
    @Key(
            value = "How many replicas must confirm an entry, up to 15. Use 0 if there are none.",
            defaultValue = "1")
        int replicas,
    @Key(RemoteKeys.USERNAME) @Nullable String username,
    @Embedded RemoteKeys access,
    @Key(value = RemoteKeys.LOG_TIMEOUT, defaultValue = "5s") Duration timeout)
    implements LogServer.Settings {
  public RedisLogSettings {
    var violations = new Violations();
    access.checkForLog(violations, Redis::url);
    violations.text("stream", stream);
    violations.range("replicas", replicas, 0, 15);
    violations.throwIfAny();
  }

  @Override
  public LogServer server() {
    return new RedisLog(access.remote(Redis::url), stream, replicas);
  }

  @Override
  public String toString() {
    return "RedisLogSettings[%s]".formatted(url);
  }
}
