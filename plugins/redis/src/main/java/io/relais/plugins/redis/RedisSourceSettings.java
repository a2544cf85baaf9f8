package io.relais.plugins.redis;

import io.relais.connectors.Remote;
import io.relais.connectors.message.Start;
import io.relais.spi.Embedded;
import io.relais.spi.Key;
import io.relais.spi.Source;
import io.relais.spi.Violations;
import io.relais.spi.toolkit.ConnectionKeys;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The settings of a source that publishes the entries of a Redis stream.
public record RedisSourceSettings(
    @Key(
            value = "Address of the server: `redis://HOST:PORT`, or `rediss://` for TLS.",
            example = "redis://127.0.0.1:6379")
        String url,
    @Key("Redis stream.") String stream,
    @Key("Consumer group. Defaults to `relais-` followed by the source name.")
        @Nullable String group,
    @Key(value = "Where a new consumer group starts reading.", defaultValue = "latest") Start start,
    @Key(ConnectionKeys.USERNAME) @Nullable String username,
    @Embedded ConnectionKeys access,
    @Key(value = ConnectionKeys.TIMEOUT, defaultValue = "30s") Duration timeout)
    implements Source.Settings {
  public RedisSourceSettings {
    var violations = new Violations();
    access.check(violations, Redis::url);
    violations.text("stream", stream);
    violations.text("group", group);
    violations.throwIfAny();
  }

  @Override
  public String address() {
    return Redis.url(url).toString();
  }

  @Override
  public Source open() {
    return context ->
        new RedisSource(
                Remote.of(access, Redis::url),
                stream,
                Objects.requireNonNullElse(group, "relais-" + context.name()),
                start == Start.EARLIEST)
            .run(context);
  }

  @Override
  public String toString() {
    return "RedisSourceSettings[%s]".formatted(address());
  }
}
