package io.relais.node.secrets;

import io.relais.api.Json;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;

/// A backup's metadata about the secrets that it contains.
///
/// @param namesByKey the names of the secrets that need a key from outside the store, grouped by
///   key ID
/// @param keys the node's encryption keys, encrypted with a passphrase, or null if the backup has
///   no passphrase
public record BackupSecrets(
    Map<String, List<String>> namesByKey, String salt, @Nullable String keys) {
  /// The metadata assumed for a backup that was created before 1.1.0, and therefore has none.
  public static final BackupSecrets NONE = new BackupSecrets(Map.of(), "", null);

  static BackupSecrets of(
      Map<String, List<String>> namesByKey, Keyring keyring, @Nullable String passphrase) {
    String salt = EncryptionKey.randomText();
    return new BackupSecrets(
        namesByKey,
        salt,
        passphrase == null
            ? null
            : EncryptionKey.ofPassphrase(passphrase, salt)
                .encrypt(String.join("\n", keyring.texts())));
  }

  public static BackupSecrets parse(byte[] json) throws IOException {
    try {
      return Json.MAPPER.readValue(json, BackupSecrets.class);
    } catch (JacksonException e) {
      throw new IOException("The backup is damaged: its entry 'secrets' cannot be read", e);
    }
  }

  public List<String> decryptKeys(String passphrase) throws IOException {
    String lines = keys == null ? "" : EncryptionKey.ofPassphrase(passphrase, salt).decrypt(keys);
    if (lines.equals(keys)) {
      throw new WrongPassphraseException("The passphrase is wrong, so nothing was restored");
    }
    return lines.lines().toList();
  }

  /// Returns the entries of [#namesByKey] that cannot be decrypted with the `known` keys.
  public Map<String, List<String>> missingWith(List<String> known) {
    Map<String, List<String>> missing = new TreeMap<>(namesByKey);
    known.forEach(text -> missing.remove(new EncryptionKey(text).id));
    return missing;
  }
}
