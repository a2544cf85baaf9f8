package io.relais.plugins.redis;

import io.relais.connectors.Remote;
import io.relais.connectors.permissions.PermissionSource;
import io.relais.connectors.permissions.TopicQuestion;
import io.relais.spi.Embedded;
import io.relais.spi.Key;
import io.relais.spi.Violations;
import io.relais.spi.toolkit.ConnectionKeys;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// The settings of a permission source in Redis.
public record RedisPermissionsSettings(
    @Key("Address of the server: `redis://HOST:PORT/DATABASE`, or `rediss://` for TLS.") String url,
    @Key(
            value =
                "`emqx`: a hash of topics and actions under `key`. `go-auth`: sets like `USER:wacls` and `common:racls`.",
            defaultValue = "emqx")
        Format format,
    @Key(value = "Redis key of the permissions hash.", defaultValue = "mqtt_acl:${username}")
        String key,
    @Key("User that Relais connects as.") @Nullable String username,
    @Embedded ConnectionKeys access,
    @Key(value = ConnectionKeys.TIMEOUT, defaultValue = "5s") Duration timeout)
    implements PermissionSource.Settings {
  public enum Format {
    EMQX,
    GO_AUTH
  }

  public RedisPermissionsSettings {
    var violations = new Violations();
    access.check(violations, Redis::url);
    violations.parses("key", () -> TopicQuestion.namesIn(key, TopicQuestion.IN_QUERIES));
    violations.throwIfAny();
  }

  @Override
  public PermissionSource open() {
    return new RedisPermissions(Remote.of(access, Redis::url), format == Format.EMQX ? key : null);
  }

  @Override
  public String toString() {
    return "RedisPermissionsSettings[%s]".formatted(url);
  }
}
