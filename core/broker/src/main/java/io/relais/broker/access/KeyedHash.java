package io.relais.broker.access;

import io.relais.formats.Sha256;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.SecureRandom;

/// Computes the SHA-256 of strings, with a random key that exists only in memory.
///
/// Owner: immutable.
final class KeyedHash {
  private final byte[] key = new byte[16];

  KeyedHash() {
    new SecureRandom().nextBytes(key);
  }

  byte[] of(String... parts) {
    MessageDigest digest = Sha256.newDigest();
    digest.update(key);
    for (String part : parts) {
      byte[] bytes = part.getBytes(StandardCharsets.UTF_8);
      digest.update(ByteBuffer.allocate(4).putInt(bytes.length).flip());
      digest.update(bytes);
    }
    return digest.digest();
  }

  /// Returns the first 64 bits of the hash.
  long shortOf(String... parts) {
    return ByteBuffer.wrap(of(parts)).getLong();
  }
}
