package io.relais.protocol;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/// Validates and encodes strings according to the MQTT rules: valid UTF-8 without surrogates and
/// U+0000. ASCII is validated eight bytes at a time, because almost all topics are ASCII.
final class Utf8 {
  private static final VarHandle LONGS =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
  private static final long ONES = 0x0101010101010101L;
  private static final long HIGH_BITS = 0x8080808080808080L;

  private Utf8() {}

  /// Returns the position of the first invalid byte, or -1 if there is none.
  static int firstBadByte(byte[] a, int at, int end) {
    while (at < end) {
      // Skip eight bytes at a time until they include a zero byte or a byte above 127. This bit
      // trick does not reliably tell which of the eight bytes it is, so the code below checks
      // character by character.
      while (at + Long.BYTES <= end) {
        long eight = (long) LONGS.get(a, at);
        if (((eight | (eight - ONES)) & HIGH_BITS) != 0) {
          break;
        }
        at += Long.BYTES;
      }
      if (at == end) {
        return -1;
      }
      int length = characterLength(a, at, end);
      if (length == 0) {
        return at;
      }
      at += length;
    }
    return -1;
  }

  /// Returns the position of the first `+` or `#`, or -1 if there is none. In UTF-8, these two
  /// bytes never occur inside another character.
  static int firstWildcard(byte[] a, int at, int end) {
    for (int i = at; i < end; i++) {
      if (a[i] == '+' || a[i] == '#') {
        return i;
      }
    }
    return -1;
  }

  /// Returns the length of the character at `at`, or 0 if it is invalid.
  private static int characterLength(byte[] a, int at, int end) {
    int first = a[at];
    if (first >= 0) {
      return first == 0 ? 0 : 1; // [MQTT-1.5.4-2] [v3:MQTT-1.5.3-2]
    }
    first &= 0xFF;
    if (first < 0xC2) {
      // invalid as a first byte: a continuation byte, or the start of an overlong encoding of ASCII
      return 0;
    }
    if (first < 0xE0) {
      return continues(a, at + 1, end, 0x80, 0xBF) ? 2 : 0;
    }
    if (first < 0xF0) {
      int low = first == 0xE0 ? 0xA0 : 0x80;
      int high = first == 0xED ? 0x9F : 0xBF; // [MQTT-1.5.4-1] [v3:MQTT-1.5.3-1]: no surrogates
      return continues(a, at + 1, end, low, high) && continues(a, at + 2, end, 0x80, 0xBF) ? 3 : 0;
    }
    int low = first == 0xF0 ? 0x90 : 0x80;
    int high = first == 0xF4 ? 0x8F : 0xBF;
    return first <= 0xF4
            && continues(a, at + 1, end, low, high)
            && continues(a, at + 2, end, 0x80, 0xBF)
            && continues(a, at + 3, end, 0x80, 0xBF)
        ? 4
        : 0;
  }

  private static boolean continues(byte[] a, int at, int end, int low, int high) {
    return at < end && (a[at] & 0xFF) >= low && (a[at] & 0xFF) <= high;
  }

  /// Returns the length of a string in UTF-8 bytes.
  ///
  /// @throws IllegalArgumentException if the string contains an unpaired surrogate
  static int length(String text) {
    int bytes = 0;
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (c < 0x80) {
        bytes++;
      } else if (c < 0x800) {
        bytes += 2;
      } else if (!Character.isSurrogate(c)) {
        bytes += 3;
      } else if (Character.isHighSurrogate(c)
          && i + 1 < text.length()
          && Character.isLowSurrogate(text.charAt(i + 1))) {
        bytes += 4;
        i++;
      } else {
        throw new IllegalArgumentException(
            "The unpaired surrogate (U+%04X) at index %d cannot be encoded in UTF-8"
                .formatted((int) c, i));
      }
    }
    return bytes;
  }

  /// Writes a string as UTF-8, and returns the position after it. The caller must already have
  /// computed its [#length(String)].
  static int write(String text, byte[] out, int at) {
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (c < 0x80) {
        out[at++] = (byte) c;
      } else if (c < 0x800) {
        out[at++] = (byte) (0xC0 | c >> 6);
        out[at++] = (byte) (0x80 | (c & 0x3F));
      } else if (!Character.isSurrogate(c)) {
        out[at++] = (byte) (0xE0 | c >> 12);
        out[at++] = (byte) (0x80 | (c >> 6 & 0x3F));
        out[at++] = (byte) (0x80 | (c & 0x3F));
      } else {
        int point = Character.toCodePoint(c, text.charAt(++i));
        out[at++] = (byte) (0xF0 | point >> 18);
        out[at++] = (byte) (0x80 | (point >> 12 & 0x3F));
        out[at++] = (byte) (0x80 | (point >> 6 & 0x3F));
        out[at++] = (byte) (0x80 | (point & 0x3F));
      }
    }
    return at;
  }
}
