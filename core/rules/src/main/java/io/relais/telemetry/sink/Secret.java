package io.relais.telemetry.sink;

import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// The equivalent of [io.relais.spi.toolkit.Secret] under its old name, for programs that were
/// written for earlier releases.
public record Secret(@Nullable String value, @Nullable Path file) {
  public String read() throws IOException {
    return new io.relais.spi.toolkit.Secret(value, file).read();
  }

  @Override
  public String toString() {
    return "(secret)";
  }
}
