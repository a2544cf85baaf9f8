package io.relais.server.config;

import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// The values of [io.relais.spi.toolkit.ConnectionKeys], for programs written for earlier releases.
@NullMarked
public record RemoteKeys(
    String url,
    @Nullable String username,
    @Nullable String password,
    @Nullable Path passwordFile,
    @Nullable Path ca,
    @Nullable Path certificate,
    @Nullable Path certificateKey,
    boolean insecure,
    Duration timeout) {
  @Override
  public String toString() {
    return "RemoteKeys";
  }
}
