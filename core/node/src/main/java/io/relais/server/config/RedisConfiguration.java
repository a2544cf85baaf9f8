package io.relais.server.config;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// The settings that `authentication.redis` had in release ee8dce79.
public record RedisConfiguration(
    String url,
    String key,
    HashConfiguration hash,
    @Nullable String username,
    RemoteKeys access,
    Duration timeout) {
  @Override
  public String toString() {
    return "RedisConfiguration[%s]".formatted(url); // without the password
  }
}
