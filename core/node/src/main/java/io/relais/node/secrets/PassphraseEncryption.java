package io.relais.node.secrets;

import java.io.IOException;
import java.util.List;

/// Encrypts a string with a passphrase, in the same way as the keys in a backup. The result has two
/// lines: the salt, and the value that [EncryptionKey] has encrypted.
public final class PassphraseEncryption {
  /// The minimum length of a passphrase, in characters.
  public static final int PASSPHRASE_MIN = 12;

  private PassphraseEncryption() {}

  public static String encrypt(String text, String passphrase) {
    String salt = EncryptionKey.randomText();
    return salt + "\n" + EncryptionKey.ofPassphrase(passphrase, salt).encrypt(text) + "\n";
  }

  /// @throws IOException if the passphrase is wrong, or if `encrypted` was changed
  public static String decrypt(String encrypted, String passphrase) throws IOException {
    List<String> lines = encrypted.strip().lines().map(String::strip).toList();
    String value = lines.size() < 2 ? "" : String.join("", lines.subList(1, lines.size()));
    String keyId = EncryptionKey.idIn(value);
    if (keyId == null) {
      throw new IOException("it is truncated or damaged");
    }
    EncryptionKey key = EncryptionKey.ofPassphrase(passphrase, lines.getFirst());
    if (!key.id.equals(keyId)) {
      throw new WrongPassphraseException("the passphrase is wrong");
    }
    String text = key.decrypt(value);
    if (text.equals(value)) {
      throw new IOException("it is truncated or damaged");
    }
    return text;
  }
}
