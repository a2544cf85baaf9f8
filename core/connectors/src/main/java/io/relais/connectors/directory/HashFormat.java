package io.relais.connectors.directory;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.password4j.BcryptFunction;
import io.relais.broker.access.Passwords;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;

/// How the passwords in a directory are hashed.
///
/// Owner: immutable. Limits: the limits of [Passwords], plus [#ITERATIONS_MAX] and
/// [#BCRYPT_COST_MAX].
///
/// @param iterations the PBKDF2 iteration count, for hashes that do not contain one
public record HashFormat(Algorithm algorithm, SaltPosition saltPosition, int iterations) {
  public static final int ITERATIONS_MAX = 1_000_000;

  /// With a higher cost, a check would take seconds.
  private static final int BCRYPT_COST_MAX = 14;

  private static final int KEY_BYTES_MIN = 16;
  private static final int KEY_BYTES_MAX = 128;
  private static final Pattern BCRYPT = Pattern.compile("\\$2[aby]\\$(\\d\\d)\\$[./A-Za-z0-9]{53}");

  /// Matches the two PBKDF2 formats of mosquitto-go-auth. The groups are digest, iterations, salt
  /// and key.
  private static final Pattern PBKDF2 =
      Pattern.compile(
          "(?:PBKDF2\\$|\\$pbkdf2-)(sha256|sha512)\\$(?:l=\\d+,)?(?:i=)?(\\d{1,9})(?:,l=\\d+)?\\$([^$]+)\\$([^$]+)");

  public enum Algorithm {
    /// Each hash names its algorithm, and contains its salt.
    AUTO,
    SHA256,
    SHA512,
    PBKDF2_SHA256,
    PBKDF2_SHA512,
    PLAIN
  }

  public enum SaltPosition {
    PREFIX,
    SUFFIX
  }

  /// Checks a password against a hash. Must be called on a thread of `passwords`.
  ///
  /// @throws IllegalArgumentException if the hash cannot be parsed. The message completes a
  ///   sentence that begins with "the password hash", and does not quote the hash
  boolean matches(String given, String hash, String salt, Passwords passwords) {
    String salted = saltPosition == SaltPosition.PREFIX ? salt + given : given + salt;
    return switch (algorithm) {
      case AUTO -> matchesNamed(given, hash, passwords);
      case SHA256 -> matchesDigest("SHA-256", salted, hex(hash));
      case SHA512 -> matchesDigest("SHA-512", salted, hex(hash));
      case PBKDF2_SHA256 ->
          matchesKey("SHA256", given, salt.getBytes(UTF_8), iterations, hex(hash));
      case PBKDF2_SHA512 ->
          matchesKey("SHA512", given, salt.getBytes(UTF_8), iterations, hex(hash));
      case PLAIN -> MessageDigest.isEqual(salted.getBytes(UTF_8), hash.getBytes(UTF_8));
    };
  }

  private static boolean matchesNamed(String given, String hash, Passwords passwords) {
    Matcher bcrypt = BCRYPT.matcher(hash);
    if (bcrypt.matches()) {
      int cost = Integer.parseInt(bcrypt.group(1));
      require(cost >= 4 && cost <= BCRYPT_COST_MAX, "needs a cost from 4 to " + BCRYPT_COST_MAX);
      // Treat every bcrypt hash as $2b$. The variants give the same result for UTF-8 passwords, but
      // the library gets $2a$ wrong for non-ASCII passwords.
      String normalized = "$2b" + hash.substring(3);
      return BcryptFunction.getInstanceFromHash(normalized).check(given, normalized);
    }
    Matcher pbkdf2 = PBKDF2.matcher(hash);
    if (pbkdf2.matches()) {
      String digest = pbkdf2.group(1).toUpperCase(Locale.ROOT);
      int rounds = Integer.parseInt(pbkdf2.group(2));
      String salt = pbkdf2.group(3);
      byte[] key = base64(pbkdf2.group(4));
      // The hash does not say whether its salt is Base64 or plain text, so try both.
      String bare = salt.replaceFirst("={1,2}$", "");
      boolean canBeBase64 = bare.matches("[A-Za-z0-9+/]+") && bare.length() % 4 != 1;
      return (canBeBase64 && matchesKey(digest, given, base64(bare), rounds, key))
          || matchesKey(digest, given, salt.getBytes(UTF_8), rounds, key);
    }
    require(
        Passwords.looksLikeHash(hash),
        "is not a bcrypt, Argon2id, PBKDF2 or Mosquitto hash; for other formats, set hash.algorithm");
    String problem = Passwords.problemWithHash(hash);
    require(problem == null, String.valueOf(problem));
    return passwords.matches("a user in a directory", given, hash);
  }

  private static boolean matchesDigest(String name, String salted, byte[] hash) {
    try {
      byte[] digest = MessageDigest.getInstance(name).digest(salted.getBytes(UTF_8));
      require(digest.length == hash.length, "has the wrong length for " + name);
      return MessageDigest.isEqual(digest, hash);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("Every Java has " + name, e);
    }
  }

  private static boolean matchesKey(
      String digest, String given, byte[] salt, int rounds, byte[] key) {
    require(salt.length > 0, "has no salt");
    require(
        rounds >= 1 && rounds <= ITERATIONS_MAX,
        "needs an iteration count from 1 to " + ITERATIONS_MAX);
    require(
        key.length >= KEY_BYTES_MIN && key.length <= KEY_BYTES_MAX,
        "needs a length from %d to %d bytes".formatted(KEY_BYTES_MIN, KEY_BYTES_MAX));
    var spec = new PBEKeySpec(given.toCharArray(), salt, rounds, key.length * Byte.SIZE);
    try {
      var factory = SecretKeyFactory.getInstance("PBKDF2WithHmac" + digest);
      return MessageDigest.isEqual(factory.generateSecret(spec).getEncoded(), key);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("Every Java has PBKDF2", e);
    }
  }

  private static byte[] hex(String text) {
    try {
      return HexFormat.of().parseHex(text);
    } catch (IllegalArgumentException e) { // not rethrown, because its message would quote the hash
      throw new IllegalArgumentException("is not hexadecimal; check hash.algorithm");
    }
  }

  private static byte[] base64(String text) {
    try {
      return Base64.getDecoder().decode(text);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException("contains a part that is not Base64");
    }
  }

  private static void require(boolean condition, String problem) {
    if (!condition) {
      throw new IllegalArgumentException(problem);
    }
  }
}
