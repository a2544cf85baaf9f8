package io.relais.broker.access;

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
