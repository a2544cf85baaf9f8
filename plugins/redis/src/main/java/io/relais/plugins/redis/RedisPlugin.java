package io.relais.plugins.redis;

import io.relais.spi.Extension;
import io.relais.spi.Plugin;
import java.util.List;

/// Provides Redis as a sink, a source, a user directory, or the storage for a cluster's log.
public final class RedisPlugin implements Plugin {
  @Override
  public String name() {
    return "redis";
  }

  @Override
  public List<Extension> extensions() {
    return List.of(
        new Extension("redis", "Redis", RedisSinkSettings.class),
        new Extension("redis", "Redis", RedisSourceSettings.class),
        new Extension("redis", "Redis", RedisLogSettings.class),
        new Extension("redis", "Users in Redis", RedisDirectorySettings.class),
        new Extension("redis", "Permissions in Redis", RedisPermissionsSettings.class));
  }
}
