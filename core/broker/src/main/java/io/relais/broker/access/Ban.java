package io.relais.broker.access;

import java.util.Locale;

/// A ban.
///
/// @param value the client ID, user name, address or pattern, depending on the kind. See [#of]
/// @param untilMillis when the ban expires, on the store's clock, or `Long.MAX_VALUE` for a
///   permanent ban
public record Ban(Kind kind, String value, long untilMillis) {
  /// The maximum length of a pattern. Longer patterns would be slow to match.
  public static final int PATTERN_MAX = 256;

  /// What a ban applies to.
  public enum Kind {
    /// A client ID.
    CLIENT,
    /// A user name.
    USER,
    /// An address or a range.
    ADDRESS,
    /// A pattern for client IDs. `*` matches any text, and `?` matches one character.
    CLIENT_PATTERN,
    /// A pattern for user names, with the same wildcards as [#CLIENT_PATTERN].
    USER_PATTERN;

    /// Returns the name that operators see.
    public String label() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }

  /// Creates a ban. Validates the value, and normalizes an address so that equivalent addresses are
  /// written the same way.
  ///
  /// @throws IllegalArgumentException if the value is invalid. The message says why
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

  /// Whether this ban is a pattern or an address range, which must be tested against each client.
  /// Other bans are exact values, which can be looked up in a map.
  public boolean isCompared() {
    return switch (kind) {
      case CLIENT, USER -> false;
      case ADDRESS -> value.indexOf('/') >= 0;
      case CLIENT_PATTERN, USER_PATTERN -> true;
    };
  }

  boolean isActiveAt(long nowMillis) {
    return nowMillis < untilMillis;
  }
}
