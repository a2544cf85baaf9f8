package io.relais.cli.mosquitto;

import io.relais.protocol.SubscriptionFilter;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// An entry of `authorization.rules`.
///
/// @param username empty: clients without one; null: all clients
record AccessRule(
    boolean allows,
    String action,
    @Nullable String filter,
    @Nullable String username,
    @Nullable String clientId) {
  static final String ANONYMOUS = "";

  private static final Pattern PLACEHOLDER = Pattern.compile("%[uc]");

  static AccessRule allow(String action, String filter) {
    return new AccessRule(true, action, filter, null, null);
  }

  static AccessRule deny(String action, String filter) {
    return new AccessRule(false, action, filter, null, null);
  }

  /// Whether mosquitto compares such a filter with topics that it never has, or that Relais gives a
  /// meaning. A rule with it can be dropped.
  static boolean isVoid(String filter) {
    return SubscriptionFilter.hasPrefix(filter) || filter.startsWith("$delayed/");
  }

  static boolean hasPlaceholder(String filter) {
    return PLACEHOLDER.matcher(filter).find();
  }

  /// The closest filter that matches all that this one does if `%u` and `%c` are plain text.
  static String withoutPlaceholders(String filter) {
    return Stream.of(filter.split("/", -1))
        .map(level -> hasPlaceholder(level) ? "+" : level)
        .collect(Collectors.joining("/"));
  }

  /// @param listener null: all
  Map<String, Object> entry(@Nullable String listener) {
    Map<String, Object> entry = new LinkedHashMap<>();
    entry.put("effect", allows ? "allow" : "deny");
    entry.put("action", action);
    put(entry, "filter", filter);
    put(entry, "username", username);
    put(entry, "client-id", clientId);
    put(entry, "listener", listener);
    return entry;
  }

  private static void put(Map<String, Object> entry, String key, @Nullable String value) {
    if (value != null) {
      entry.put(key, value);
    }
  }

  /// About as many characters as it has in the file.
  int chars() {
    return 60
        + Stream.of(filter, username, clientId)
            .filter(Objects::nonNull)
            .mapToInt(String::length)
            .sum();
  }
}
