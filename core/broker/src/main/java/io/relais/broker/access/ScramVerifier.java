package io.relais.broker.access;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.ongres.saslprep.SASLprep;
import io.relais.formats.Sha256;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.crypto.Mac;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/// What a server stores instead of a password for SCRAM-SHA-256 (RFC 5802, section 3). Its string
/// form is PostgreSQL's format: `SCRAM-SHA-256$iterations:salt$storedKey:serverKey`.
///
/// Owner: immutable.
final class ScramVerifier {
  static final String PREFIX = "SCRAM-SHA-256$";

  /// The minimum in RFC 7677, and PostgreSQL's default. The count is low because the client, which
  /// may be a small device, runs these iterations at each login.
  static final int ITERATIONS = 4_096;

  static final int SALT_BYTES = 16;
  static final int KEY_BYTES = 32;

  private static final Pattern TEXT =
      Pattern.compile(
          Pattern.quote(PREFIX)
              + "(\\d{1,9}):((?:B{4}){1,32}(?:B{2}==|B{3}=)?)\\$(B{43}=):(B{43}=)"
                  .replace("B", "[A-Za-z0-9+/]"));
  private static final SASLprep SASLPREP = new SASLprep();
  private static final SecureRandom RANDOM = new SecureRandom();

  private final int iterations;
  private final byte[] salt;
  private final byte[] storedKey;
  private final byte[] serverKey;

  private ScramVerifier(int iterations, byte[] salt, byte[] storedKey, byte[] serverKey) {
    this.iterations = iterations;
    this.salt = salt;
    this.storedKey = storedKey;
    this.serverKey = serverKey;
  }

  /// Creates a verifier with a new salt. Takes a few milliseconds.
  static ScramVerifier of(String password) {
    return of(password, random(SALT_BYTES), ITERATIONS);
  }

  static ScramVerifier of(String password, byte[] salt, int iterations) {
    byte[] salted = salted(prepared(password), salt, iterations);
    return new ScramVerifier(
        iterations, salt, Sha256.of(hmac(salted, "Client Key")), hmac(salted, "Server Key"));
  }

  /// Returns a dummy verifier that no password matches. Its stored key is all zeros, and no input
  /// is known whose SHA-256 hash is all zeros.
  static ScramVerifier ofNobody(byte[] salt) {
    return new ScramVerifier(ITERATIONS, salt, new byte[KEY_BYTES], new byte[KEY_BYTES]);
  }

  /// @return null if the text is not a valid verifier
  static @Nullable ScramVerifier parse(String text) {
    Matcher parts = TEXT.matcher(text);
    if (!parts.matches()) {
      return null;
    }
    int iterations = Integer.parseInt(parts.group(1));
    Base64.Decoder base64 = Base64.getDecoder();
    return iterations < ITERATIONS || iterations > ForeignHash.ITERATIONS_MAX
        ? null
        : new ScramVerifier(
            iterations,
            base64.decode(parts.group(2)),
            base64.decode(parts.group(3)),
            base64.decode(parts.group(4)));
  }

  /// Returns the string form to store, which must be kept secret.
  String text() {
    return PREFIX
        + iterations
        + ":"
        + base64(salt)
        + "$"
        + base64(storedKey)
        + ":"
        + base64(serverKey);
  }

  /// Returns the salt and the iteration count, which the client needs to compute its proof.
  String saltAndIterations() {
    return "s=" + base64(salt) + ",i=" + iterations;
  }

  /// Checks a password that the client has sent. Takes a few milliseconds.
  boolean matches(String password) {
    return MessageDigest.isEqual(storedKey, of(password, salt, iterations).storedKey);
  }

  /// @param messages the messages of the exchange, which RFC 5802 calls AuthMessage
  /// @param proof the client's proof, of [#KEY_BYTES] bytes
  boolean accepts(String messages, byte[] proof) {
    byte[] clientKey = hmac(storedKey, messages);
    for (int i = 0; i < KEY_BYTES; i++) {
      clientKey[i] ^= proof[i];
    }
    return MessageDigest.isEqual(storedKey, Sha256.of(clientKey));
  }

  /// Returns the server signature, which proves to the client that this server has the verifier.
  String signature(String messages) {
    return base64(hmac(serverKey, messages));
  }

  /// Normalizes a password with SASLprep (RFC 4013). Like PostgreSQL, uses the password unchanged
  /// if SASLprep rejects it or reduces it to an empty string.
  private static String prepared(String password) {
    try {
      String prepared = SASLPREP.prepareStored(password);
      return prepared.isEmpty() ? password : prepared;
    } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
      // IndexOutOfBoundsException means that SASLprep removed all characters
      return password;
    }
  }

  private static byte[] salted(String password, byte[] salt, int iterations) {
    var given = new PBEKeySpec(password.toCharArray(), salt, iterations, KEY_BYTES * Byte.SIZE);
    try {
      return SecretKeyFactory.getInstance("PBKDF2WithHmacSHA256")
          .generateSecret(given)
          .getEncoded();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("Every Java has PBKDF2", e);
    } finally {
      given.clearPassword();
    }
  }

  static byte[] hmac(byte[] key, String text) {
    try {
      Mac mac = Mac.getInstance("HmacSHA256");
      mac.init(new SecretKeySpec(key, "HmacSHA256"));
      return mac.doFinal(text.getBytes(UTF_8));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("Every Java has HMAC-SHA-256", e);
    }
  }

  static byte[] random(int bytes) {
    byte[] bits = new byte[bytes];
    RANDOM.nextBytes(bits);
    return bits;
  }

  static String base64(byte[] bytes) {
    return Base64.getEncoder().encodeToString(bytes);
  }
}
