package io.relais.broker.access;

import java.util.Locale;

/// A ban.
///
/// @param value depends on the kind, see [#of]
/// @param untilMillis in log time; `Long.MAX_VALUE`: forever
public record Ban(Kind kind, String value, long untilMillis) {
  /// Longer patterns would be slow.
  public static final int PATTERN_MAX = 256;

  /// What a ban applies to.
  public enum Kind {
    /// A client ID.
    CLIENT,
    /// A user name.
    USER,
    /// An address or a range.
    ADDRESS,
    /// Client IDs. `*` stands for any text, `?` for one character.
    CLIENT_PATTERN,
    /// User names, with the same wildcards.
    USER_PATTERN;

    /// The name for operators.
    public String label() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }

  /// Checks the value, and writes an address as one that means the same is written.
  ///
  /// @throws IllegalArgumentException with a sentence that says what is wrong
  public static Ban of(Kind kind, String value, long untilMillis) {
    return switch (kind) {
      case CLIENT, USER -> new Ban(kind, value, untilMillis);
      case ADDRESS -> new Ban(kind, AddressRange.parse(value).toString(), untilMillis);
      case CLIENT_PATTERN, USER_PATTERN -> {
        if (value.length() > PATTERN_MAX) {
          throw new IllegalArgumentException(
              "has %d characters, but a pattern can have up to %d"
                  .formatted(value.length(), PATTERN_MAX));
        }
        yield new Ban(kind, value, untilMillis);
      }
    };
  }

  /// Whether this ban must be compared with each client. Other bans are found in a map.
  public boolean isCompared() {
    return switch (kind) {
      case CLIENT, USER -> false;
      case ADDRESS -> value.indexOf('/') >= 0;
      case CLIENT_PATTERN, USER_PATTERN -> true;
    };
  }

  boolean holdsAt(long nowMillis) {
    return nowMillis < untilMillis;
  }
}
