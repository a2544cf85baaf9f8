package io.relais.rest;

import io.relais.formats.Sha256;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.Base64;

/// Generates the bearer tokens for sign-in sessions and API keys. Only the hashes of the tokens are
/// stored.
public final class BearerTokens {
  /// The maximum number of sign-in sessions per person. At this limit, a new session ends the
  /// oldest session.
  public static final int SESSIONS_MAX = 50;

  private static final SecureRandom RANDOM = new SecureRandom();

  private BearerTokens() {}

  /// Returns 256 random bits, encoded as Base64url.
  public static String random() {
    return Base64.getUrlEncoder().withoutPadding().encodeToString(randomBytes(32));
  }

  public static byte[] randomBytes(int count) {
    byte[] bytes = new byte[count];
    RANDOM.nextBytes(bytes);
    return bytes;
  }

  public static String hash(String secret) {
    return Sha256.hex(secret.getBytes(StandardCharsets.UTF_8));
  }
}
