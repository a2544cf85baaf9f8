package io.relais.plugins.redis;

import io.relais.connectors.Remote;
import io.relais.connectors.directory.Directory;
import io.relais.connectors.directory.HashConfiguration;
import io.relais.spi.Embedded;
import io.relais.spi.Key;
import io.relais.spi.Violations;
import io.relais.spi.toolkit.ConnectionKeys;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// The settings of a user directory in Redis.
public record RedisDirectorySettings(
    @Key("Address of the server: `redis://HOST:PORT/DATABASE`, or `rediss://` for TLS.") String url,
    @Key(value = "Redis key for each user.", defaultValue = "mqtt_user:${username}") String key,
    @Key(
            value =
                "What the key holds: a `hash` with the fields `password_hash` and optionally `salt`, as in EMQX, or the password hash as a `string`, as in mosquitto-go-auth.",
            defaultValue = "hash")
        RedisDirectory.Layout layout,
    @Key("How the passwords in Redis are hashed.") HashConfiguration hash,
    @Key("User that Relais connects as.") @Nullable String username,
    @Embedded ConnectionKeys access,
    @Key(value = ConnectionKeys.TIMEOUT, defaultValue = "5s") Duration timeout)
    implements Directory.Settings {

  public RedisDirectorySettings {
    Violations violations = new Violations();
    access.check(violations, Redis::url);
    violations.require(
        key.contains(Directory.USERNAME) && !key.replace(Directory.USERNAME, "").contains("${"),
        "key",
        "must contain ${username} and no other placeholder, like mqtt_user:${username}");
    violations.throwIfAny();
  }

  @Override
  public int rank() {
    return 2;
  }

  @Override
  public Directory directory() {
    return new RedisDirectory(Remote.of(access, Redis::url), key, layout, hash.format());
  }

  @Override
  public String toString() {
    return "RedisDirectorySettings[%s]".formatted(url);
  }
}
