package io.relais.telemetry.sink;

import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// [io.relais.spi.toolkit.Secret] under the name that released programs know.
public record Secret(@Nullable String value, @Nullable Path file) {
  public String read() throws IOException {
    return new io.relais.spi.toolkit.Secret(value, file).read();
  }

  @Override
  public String toString() {
    return "(secret)";
  }
}
