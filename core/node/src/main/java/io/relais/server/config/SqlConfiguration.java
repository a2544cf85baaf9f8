package io.relais.server.config;

import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// The settings that `authentication.sql` had in release ee8dce79.
public record SqlConfiguration(
    String url,
    String query,
    HashConfiguration hash,
    String username,
    @Nullable String password,
    @Nullable Path passwordFile,
    @Nullable Path ca,
    boolean insecure,
    Duration timeout) {
  @Override
  public String toString() {
    return "SqlConfiguration[%s]".formatted(url); // without the password
  }
}
