package io.relais.spi.toolkit;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A password or token that is given either directly or in a file. If neither is given, the secret
/// is the empty string.
///
/// Each call of [#read] reads the file again, so operators can rotate the secret without a restart.
///
/// @param value The secret itself, or null.
/// @param file A file that contains the secret, or null. It takes precedence over `value`.
public record Secret(@Nullable String value, @Nullable Path file) {
  /// The placeholder that Relais substitutes for a secret that is stored encrypted, if this node
  /// lacks the key to decrypt it. Some secrets are URLs, so the placeholder is a well-formed URL,
  /// with a host name that does not resolve.
  public static final String MISSING = "https://secret-is-missing.invalid";

  private static final int BYTES_MAX = 64 << 10;

  /// Returns the current secret. From a file, this method reads at most 64 KiB, decodes it with
  /// [Toolkit#text], and strips leading and trailing whitespace.
  ///
  /// @throws IOException If the file cannot be read or is not text, or Relais could not decrypt the
  ///   stored secret, so that the value is [#MISSING].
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
    } catch (IllegalArgumentException e) {
      throw new IOException(file + " " + e.getMessage(), e);
    } catch (IOException e) {
      throw new IOException("Cannot read the secret in " + file, e);
    }
  }

  /// Returns a fixed string, so that the secret cannot end up in a log.
  @Override
  public String toString() {
    return "(secret)";
  }
}
