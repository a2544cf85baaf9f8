package io.relais.broker.access;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// A pattern for client IDs. `%u` stands for the user name, and a trailing `*` matches any text.
/// Everything else, including the inserted user name, is compared literally.
final class ClientIdPattern {
  private static final String USER = "%u";
  private static final String REST = "*";

  private ClientIdPattern() {}

  /// The problem with a pattern, or null.
  static @Nullable String problem(String pattern) {
    if (pattern.isEmpty()) {
      return "is empty; to match any client ID, leave it out";
    }
    int star = pattern.indexOf(REST);
    if (star >= 0 && star < pattern.length() - 1) {
      return "is '" + pattern + "': '*' can only be at the end";
    }
    return pattern.contains("%c")
        ? "is '"
            + pattern
            + "': a client ID cannot be compared with itself; use '%u' for the user name"
        : null;
  }

  /// Whether a pattern allows just one client ID for each user.
  static boolean isExact(String pattern) {
    return !pattern.endsWith(REST);
  }

  static boolean namesUser(String pattern) {
    return pattern.contains(USER);
  }

  static boolean allowsAny(String pattern) {
    return pattern.equals(REST);
  }

  /// Finds the pattern in a token that binds the client ID to the token's user. A prefix binds only
  /// if it depends on the user name, because the tokens of other users may have the same prefix.
  ///
  /// @param matching the token's patterns that match the client ID
  /// @return the pattern, with `%u` for the user name in a prefix, or null if none binds
  static @Nullable String binding(List<String> matching, String username) {
    String prefix = null;
    for (String pattern : matching) {
      if (isExact(pattern)) {
        return pattern;
      }
      if (namesUser(pattern)) {
        prefix = pattern;
      } else if (pattern.startsWith(username) && pattern.length() > username.length()) {
        prefix = USER + pattern.substring(username.length());
      }
    }
    return prefix;
  }

  /// @param username the user name, or null if the client has none, in which case `%u` matches
  ///   nothing
  static boolean matches(String pattern, String clientId, @Nullable String username) {
    boolean isPrefix = pattern.endsWith(REST);
    String text = isPrefix ? pattern.substring(0, pattern.length() - 1) : pattern;
    if (text.contains(USER)) {
      if (username == null || username.isEmpty()) {
        return false;
      }
      text = text.replace(USER, username);
    }
    return isPrefix ? clientId.startsWith(text) : clientId.equals(text);
  }
}
