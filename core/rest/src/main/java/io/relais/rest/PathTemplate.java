package io.relais.rest;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The path of an operation, with names in braces for variable segments.
///
/// @param segments the segments of `text`, without the leading slash
record PathTemplate(String text, List<String> segments) {
  static PathTemplate of(String text) {
    return new PathTemplate(text, List.of(text.substring(1).split("/", -1)));
  }

  /// A fixed segment matches only as it is written. So `users/login%2Dtime` names a user, and not
  /// the endpoint `users/login-time`.
  ///
  /// @param raw the segments of a request's path, as they were sent
  /// @param given the same segments, decoded
  /// @return the values of the path parameters by name, or null if the path does not match
  @Nullable Map<String, String> match(List<String> raw, List<String> given) {
    if (segments.size() != given.size()) {
      return null;
    }
    Map<String, String> values = new HashMap<>();
    for (int i = 0; i < given.size(); i++) {
      String part = segments.get(i);
      if (part.startsWith("{")) {
        values.put(part.substring(1, part.length() - 1), given.get(i));
      } else if (!part.equals(raw.get(i))) {
        return null;
      }
    }
    return values;
  }
}
