package io.relais.broker.access;

import org.jspecify.annotations.Nullable;

/// A space at either end of a name or a topic is valid, but usually comes from pasting.
public final class OuterSpace {
  private OuterSpace() {}

  /// @return null if the value has no such space
  public static @Nullable String warning(@Nullable String value) {
    return value == null
            || value.isEmpty()
            || !(isSpace(value.charAt(0)) || isSpace(value.charAt(value.length() - 1)))
        ? null
        : "'" + value + "' begins or ends with a space, so it probably matches nothing";
  }

  private static boolean isSpace(char character) {
    return Character.isWhitespace(character) || Character.isSpaceChar(character);
  }
}
