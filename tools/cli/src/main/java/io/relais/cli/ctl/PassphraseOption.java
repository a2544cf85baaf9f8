package io.relais.cli.ctl;

import io.relais.formats.SavedText;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The option for a backup's passphrase. The passphrase cannot be given as an argument, because it
/// would be visible in the process list.
public final class PassphraseOption {
  private static final int BYTES_MAX = 4_096;

  @Option(
      names = "--passphrase-file",
      paramLabel = "FILE",
      description =
          "File with the passphrase that protects the encryption key for secrets in the backup, or set"
              + " RELAIS_PASSPHRASE.")
  @Nullable Path file;

  /// @return the passphrase, or null if none was given
  public @Nullable String read() throws IOException {
    return file == null ? ApiOptions.secret("RELAIS_PASSPHRASE") : read(file);
  }

  public static String read(Path file) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      return SavedText.strict(in.readNBytes(BYTES_MAX));
    } catch (SavedText.UndecodableTextException e) {
      throw new IOException(file + " " + e.getMessage(), e);
    }
  }
}
