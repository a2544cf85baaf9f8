package io.relais.node.secrets;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.relais.broker.control.SecretFields;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.text.Normalizer;
import java.util.Base64;
import java.util.HexFormat;
import java.util.regex.Matcher;
import javax.crypto.Cipher;
import javax.crypto.Mac;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.PBEKeySpec;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/// An AES-256-GCM key, derived from a random string. Encrypted values have the form
/// `$aes-gcm$ID$BASE64`, with the nonce before the ciphertext.
///
/// Owner: immutable.
final class EncryptionKey {
  private static final int KEY_BYTES = 32;
  private static final int NONCE_BYTES = 12;
  private static final int TAG_BITS = 128;
  private static final int PASSPHRASE_ITERATIONS = 600_000;

  final String text;
  final String id;
  private final SecretKeySpec aes;

  EncryptionKey(String text) {
    this.text = text;
    id = HexFormat.of().formatHex(derive(text, "id"), 0, 8);
    aes = new SecretKeySpec(derive(text, "key"), "AES");
  }

  static String randomText() {
    return HexFormat.of().formatHex(random(KEY_BYTES));
  }

  static EncryptionKey ofPassphrase(String passphrase, String salt) {
    char[] typed = Normalizer.normalize(passphrase.strip(), Normalizer.Form.NFC).toCharArray();
    var spec =
        new PBEKeySpec(typed, salt.getBytes(UTF_8), PASSPHRASE_ITERATIONS, KEY_BYTES * Byte.SIZE);
    try {
      return new EncryptionKey(
          HexFormat.of()
              .formatHex(
                  SecretKeyFactory.getInstance("PBKDF2WithHmacSHA256")
                      .generateSecret(spec)
                      .getEncoded()));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("Every JDK has PBKDF2", e);
    }
  }

  private static byte[] random(int length) {
    byte[] bytes = new byte[length];
    new SecureRandom().nextBytes(bytes);
    return bytes;
  }

  private static byte[] derive(String text, String purpose) {
    try {
      Mac mac = Mac.getInstance("HmacSHA256");
      mac.init(new SecretKeySpec(text.getBytes(UTF_8), "HmacSHA256"));
      return mac.doFinal(purpose.getBytes(UTF_8));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("Every JDK has HMAC-SHA256", e);
    }
  }

  /// Returns the ID of the key that encrypted a value, or null if the value is plaintext.
  static @Nullable String idIn(String value) {
    Matcher parts = SecretFields.ENCRYPTED.matcher(value);
    return parts.matches() ? parts.group(1) : null;
  }

  String encrypt(String secret) {
    byte[] nonce = random(NONCE_BYTES);
    try {
      byte[] encrypted = cipher(Cipher.ENCRYPT_MODE, nonce).doFinal(secret.getBytes(UTF_8));
      byte[] both =
          ByteBuffer.allocate(NONCE_BYTES + encrypted.length).put(nonce).put(encrypted).array();
      return "$aes-gcm$" + id + "$" + Base64.getUrlEncoder().withoutPadding().encodeToString(both);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("Every JDK has AES-GCM", e);
    }
  }

  /// @return the plaintext, or `value` unchanged if it was encrypted with another key or has been
  ///   modified
  String decrypt(String value) {
    try {
      byte[] both = Base64.getUrlDecoder().decode(value.substring(value.lastIndexOf('$') + 1));
      return new String(
          cipher(Cipher.DECRYPT_MODE, both).doFinal(both, NONCE_BYTES, both.length - NONCE_BYTES),
          UTF_8);
    } catch (GeneralSecurityException | IllegalArgumentException e) {
      // a value that is still encrypted is treated as a missing secret, and is not used
      return value;
    }
  }

  private Cipher cipher(int mode, byte[] nonce) throws GeneralSecurityException {
    Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
    cipher.init(mode, aes, new GCMParameterSpec(TAG_BITS, nonce, 0, NONCE_BYTES));
    return cipher;
  }
}
