package io.relais.plugins.psk;

import java.io.IOException;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The contents of a file in the format of Mosquitto's `psk_file`. No message quotes a line,
/// because any part of a malformed line may be a key.
///
/// Owner: immutable once parsed. Limits: [#IDENTITIES_MAX] and [#KEY_BYTES_MAX].
final class KeyLines {
  static final int IDENTITIES_MAX = 200_000;

  /// The longest key that OpenSSL accepts.
  private static final int KEY_BYTES_MAX = 512;

  private final Map<String, byte[]> keys = new HashMap<>();
  private int skipped;
  private @Nullable String firstProblem;
  private @Nullable String firstBadKey;

  private KeyLines() {}

  /// @throws IOException if there are too many identities
  static KeyLines parse(String text) throws IOException {
    var parsed = new KeyLines();
    Iterator<String> lines = text.lines().iterator();
    for (int number = 1; lines.hasNext(); number++) {
      String line = lines.next().strip();
      if (!line.isEmpty() && !line.startsWith("#")) {
        parsed.add(number, line);
      }
      if (parsed.keys.size() > IDENTITIES_MAX) {
        throw new IOException(
            "has more than " + IDENTITIES_MAX + " identities, which is the limit");
      }
    }
    return parsed;
  }

  private void add(int number, String line) {
    int colon = line.indexOf(':');
    String identity = line.substring(0, Math.max(0, colon)).strip();
    String key = line.substring(colon + 1).strip();
    if (identity.isEmpty() || key.isEmpty() || identity.indexOf('\uFFFD') >= 0) {
      skip(number, "expected `identity:key` in UTF-8");
    } else if (key.indexOf(':') >= 0) {
      badKey(number, "there is more than one colon; an identity cannot contain a colon");
    } else if (!key.chars().allMatch(HexFormat::isHexDigit)) {
      badKey(
          number,
          "the key must consist of hexadecimal digits, as `openssl rand -hex 16` prints them");
    } else if (key.length() > 2 * KEY_BYTES_MAX) {
      badKey(number, "the key has more than " + KEY_BYTES_MAX + " bytes, which is the limit");
    } else if (keys.containsKey(identity)) {
      skip(number, "an earlier line has the same identity");
    } else {
      // Mosquitto reads a key as a number, so an odd number of digits has a leading zero.
      keys.put(identity, HexFormat.of().parseHex(key.length() % 2 == 0 ? key : "0" + key));
    }
  }

  private void badKey(int number, String problem) {
    skip(number, problem);
    if (firstBadKey == null) {
      firstBadKey = "line " + number + ": " + problem;
    }
  }

  private void skip(int number, String problem) {
    if (skipped++ == 0) {
      firstProblem = "line " + number + ": " + problem;
    }
  }

  byte @Nullable [] key(String identity) {
    return keys.get(identity);
  }

  int size() {
    return keys.size();
  }

  /// Returns the reason to refuse this file at startup, or null. Like Mosquitto, Relais refuses an
  /// invalid key, and skips other malformed lines.
  @Nullable String error() {
    return firstBadKey != null ? firstBadKey : keys.isEmpty() ? firstProblem : null;
  }

  /// Returns a message about skipped lines or an empty file, or null.
  @Nullable String warning() {
    if (skipped > 0) {
      return firstProblem + ". Lines skipped: " + skipped;
    }
    return keys.isEmpty() ? "has no keys, so no client can connect" : null;
  }
}
