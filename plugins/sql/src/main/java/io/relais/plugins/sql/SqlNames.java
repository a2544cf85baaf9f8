package io.relais.plugins.sql;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.relais.formats.Sha256;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.HexFormat;

/// Turns the names of measurements, tags and fields into SQL identifiers.
final class SqlNames {
  private static final int NAME_BYTES_MAX = 63;

  private SqlNames() {}

  /// Returns an identifier that every server accepts in full. A long one is shortened and ends in a
  /// hash of its name, because truncation alone could make two names identical.
  static String shortened(String identifier, String name) {
    byte[] bytes = identifier.getBytes(UTF_8);
    if (bytes.length > NAME_BYTES_MAX) {
      return hashed(identifier, name);
    }
    return bytes.length == 0 ? "_" : new String(bytes, UTF_8);
  }

  static String hashed(String identifier, String name) {
    byte[] bytes = identifier.getBytes(UTF_8);
    String suffix = "_" + HexFormat.of().toHexDigits((int) hash(Sha256.newDigest(), name));
    int end = Math.min(bytes.length, NAME_BYTES_MAX - suffix.length());
    while (end < bytes.length && (bytes[end] & 0xC0) == 0x80) { // inside a multi-byte character
      end--;
    }
    return new String(bytes, 0, end, UTF_8) + suffix;
  }

  static long hash(MessageDigest digest, String text) {
    return ByteBuffer.wrap(digest.digest(text.getBytes(UTF_8))).getLong();
  }

  static String storable(String text) {
    return text.replace("\0", "%00");
  }
}
