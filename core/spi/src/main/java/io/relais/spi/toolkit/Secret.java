package io.relais.spi.toolkit;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A password or token, given directly or in a file. With neither, it is empty.
///
/// The file is read at each use, so a new secret needs no restart.
public record Secret(@Nullable String value, @Nullable Path file) {
  /// Stands for a stored secret that the node cannot decrypt. It is also a URL that leads nowhere.
  public static final String MISSING = "https://secret-is-missing.invalid";

  private static final int BYTES_MAX = 64 << 10;

  public String read() throws IOException {
    if (MISSING.equals(value)) {
      throw new IOException(
          "The node lacks the key for a stored secret of this entry; enter the secret again");
    }
    if (file == null) {
      return Objects.requireNonNullElse(value, "");
    }
    try (InputStream in = Files.newInputStream(file)) {
      return Toolkit.get().text(in.readNBytes(BYTES_MAX)).strip();
    } catch (IOException e) {
      throw new IOException("Cannot read the secret in " + file, e);
    }
  }

  @Override
  public String toString() {
    return "(secret)";
  }
}
