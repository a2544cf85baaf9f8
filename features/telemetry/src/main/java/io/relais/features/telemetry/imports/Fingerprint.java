package io.relais.features.telemetry.imports;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.UUID;

/// Shortens the strings that an import remembers only to compare them, such as series keys. A limit
/// on their number is then also a limit on their bytes.
final class Fingerprint {
  private static final int CHARS_MAX = 64;

  private Fingerprint() {}

  /// Returns a string of at most [#CHARS_MAX] characters that is equal for equal inputs.
  static String of(String text) {
    return text.length() <= CHARS_MAX
        ? text
        : UUID.nameUUIDFromBytes(text.getBytes(UTF_8)).toString();
  }
}
