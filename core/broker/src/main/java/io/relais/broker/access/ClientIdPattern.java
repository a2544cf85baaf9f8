package io.relais.broker.access;

import org.jspecify.annotations.Nullable;

/// A pattern for client IDs. `%u` stands for the user name, and `*` at the end for any text.
/// Everything else is compared literally, also the contents of the user name.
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

  /// @param username null: the client has none. `%u` then matches nothing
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
