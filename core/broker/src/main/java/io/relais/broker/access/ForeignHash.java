package io.relais.broker.access;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Base64;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import org.jspecify.annotations.Nullable;

/// A password hash in the format of mosquitto_passwd. `$6$salt$hash` is the SHA-512 of the password
/// and salt. `$7$iterations$salt$hash` is PBKDF2 with HMAC-SHA512. The salt and hash are in Base64.
///
/// Owner: immutable.
///
/// @param iterations the PBKDF2 iteration count, or 0 for a single SHA-512
record ForeignHash(int iterations, byte[] salt, byte[] hash) {
  /// The maximum PBKDF2 iteration count. With more iterations, a check would take seconds.
  static final int ITERATIONS_MAX = 1_000_000;

  /// Up to this iteration count, a check takes about a millisecond.
  static final int QUICK_ITERATIONS = 1_000;

  static final String SHA_512 = "$6$";
  static final String PBKDF2 = "$7$";
  private static final int HASH_BYTES = 64;
  private static final int SALT_BYTES_MAX = 1_024;
  private static final int SALT_BYTES = 12; // the only salt length that Mosquitto 2.0 accepts
  private static final SecureRandom RANDOM = new SecureRandom();

  static ForeignHash of(String password, int iterations) {
    byte[] salt = new byte[SALT_BYTES];
    RANDOM.nextBytes(salt);
    return new ForeignHash(iterations, salt, hash(password, salt, iterations));
  }

  String text() {
    Base64.Encoder base64 = Base64.getEncoder();
    return (iterations == 0 ? SHA_512 : PBKDF2 + iterations + "$")
        + base64.encodeToString(salt)
        + "$"
        + base64.encodeToString(hash);
  }

  static boolean hasForeignPrefix(String text) {
    return text.startsWith(SHA_512) || text.startsWith(PBKDF2);
  }

  /// @throws IllegalArgumentException if the text is invalid. The message says why, without the
  ///   hash
  static ForeignHash parse(String text) {
    String[] parts = text.split("\\$", -1);
    boolean simple = text.startsWith(SHA_512);
    if (parts.length != (simple ? 4 : 5)) {
      throw new IllegalArgumentException(
          simple ? "is not $6$SALT$HASH" : "is not $7$ITERATIONS$SALT$HASH");
    }
    int iterations = simple ? 0 : iterations(parts[2]);
    byte[] salt = decoded(parts[parts.length - 2]);
    byte[] hash = decoded(parts[parts.length - 1]);
    if (salt.length == 0 || salt.length > SALT_BYTES_MAX) {
      throw new IllegalArgumentException("contains a salt of %d bytes".formatted(salt.length));
    }
    if (hash.length != HASH_BYTES) {
      throw new IllegalArgumentException(
          "contains a hash of %d bytes, but SHA-512 produces %d"
              .formatted(hash.length, HASH_BYTES));
    }
    return new ForeignHash(iterations, salt, hash);
  }

  private static int iterations(String text) {
    try {
      int iterations = Integer.parseInt(text);
      if (iterations >= 1 && iterations <= ITERATIONS_MAX) {
        return iterations;
      }
    } catch (NumberFormatException e) {
      // reported below
    }
    throw new IllegalArgumentException(
        "needs an iteration count from 1 to %d".formatted(ITERATIONS_MAX));
  }

  private static byte[] decoded(String text) {
    try {
      return Base64.getDecoder().decode(text);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException("contains a part that is not Base64");
    }
  }

  boolean matches(String password) {
    return MessageDigest.isEqual(hash, hash(password, salt, iterations));
  }

  private static byte[] hash(String password, byte[] salt, int iterations) {
    return iterations == 0 ? digest(password, salt) : derived(password, salt, iterations);
  }

  private static byte[] digest(String password, byte[] salt) {
    try {
      MessageDigest sha = MessageDigest.getInstance("SHA-512");
      sha.update(password.getBytes(StandardCharsets.UTF_8));
      return sha.digest(salt);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every JVM has SHA-512", e);
    }
  }

  private static byte[] derived(String password, byte[] salt, int iterations) {
    var key = new PBEKeySpec(password.toCharArray(), salt, iterations, HASH_BYTES * Byte.SIZE);
    try {
      return SecretKeyFactory.getInstance("PBKDF2WithHmacSHA512").generateSecret(key).getEncoded();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("This JVM has no PBKDF2 with HMAC-SHA512", e);
    }
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof ForeignHash that
        && iterations == that.iterations
        && MessageDigest.isEqual(salt, that.salt)
        && MessageDigest.isEqual(hash, that.hash);
  }

  @Override
  public int hashCode() {
    return iterations;
  }

  @Override
  public String toString() {
    return "ForeignHash"; // keeps the hash out of logs
  }
}
