package io.relais.node.config;

import io.relais.formats.SavedText;
import io.relais.runtime.settings.Applies;
import io.relais.runtime.settings.Effect;
import io.relais.runtime.settings.NewKey;
import io.relais.spi.Key;
import io.relais.spi.SetBy;
import io.relais.spi.Violations;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The key that encrypts the secrets in the store.
public record SecretsConfiguration(
    @Key(
            value =
                "Encryption key of at least 32 random characters, for example from `openssl rand -hex"
                    + " 32`. Previous keys can follow, separated by spaces. Default: the node generates a key"
                    + " and saves it as `secret.key` in its data directory.",
            secret = true)
        @Nullable String key,
    @Key(
            value = "File with encryption keys, one per line. Use it instead of `key`.",
            mustExist = true,
            setBy = SetBy.FILE)
        @Nullable Path keyFile,
    @Key(
            "Whether the encryption key is kept in the store, and therefore included in backups and"
                + " exports. If unset, the key is kept out of the store, and a key that is in the store"
                + " [moves out once](backup-and-upgrade.md#remove-the-encryption-key-from-backups).")
        @Applies(Effect.NOW)
        @NewKey(4)
        @Nullable Boolean keyInBackups) {
  public static final SecretsConfiguration DEFAULT = new SecretsConfiguration(null, null, null);

  private static final int TEXT_MAX = 16_000;
  private static final String ADVICE =
      "must have keys of at least 32 ASCII characters without spaces, for example from `openssl rand -hex 32`";

  public SecretsConfiguration {
    var violations = new Violations();
    violations.require(key == null || areKeys(key), "key", ADVICE);
    violations.require(
        key == null || keyFile == null,
        "key",
        "is set together with key-file; set only one of them",
        "key-file");
    violations.require(
        (key == null && keyFile == null) || !Boolean.TRUE.equals(keyInBackups),
        "key-in-backups",
        "is true, but a configured encryption key is never stored; remove this setting or the key");
    violations.throwIfAny();
  }

  /// Returns the configured keys. The first key is used for encryption.
  public List<String> keys() throws IOException {
    if (keyFile != null) {
      return keysIn(keyFile);
    }
    return key == null ? List.of() : split(key);
  }

  public static List<String> keysIn(Path file) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      String text = SavedText.lenient(in.readNBytes(TEXT_MAX));
      if (!areKeys(text)) {
        throw new IOException(file + " " + ADVICE);
      }
      return split(text);
    }
  }

  private static boolean areKeys(String text) {
    return text.length() < TEXT_MAX
        && split(text).stream().allMatch(candidate -> candidate.matches("[!-~]{32,}"));
  }

  private static List<String> split(String text) {
    return List.of(text.strip().split("\\s+"));
  }

  @Override
  public String toString() {
    return "SecretsConfiguration";
  }
}
