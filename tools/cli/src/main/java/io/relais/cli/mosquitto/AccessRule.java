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
/// @param username the user name, an empty string for anonymous clients, or null for all clients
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

  /// Whether the filter starts with a special prefix such as `$share/` or `$delayed/`, so that the
  /// import leaves its access rule out. Such a rule would have no effect in Relais, which checks
  /// topics without the prefix.
  static boolean isVoid(String filter) {
    return SubscriptionFilter.hasPrefix(filter) || filter.startsWith("$delayed/");
  }

  static boolean hasPlaceholder(String filter) {
    return PLACEHOLDER.matcher(filter).find();
  }

  /// Replaces each level that contains `%u` or `%c` with `+`, so `a/%u/b` becomes `a/+/b`. This is
  /// for rules in which mosquitto treats `%u` and `%c` as plain text. Relais would substitute them,
  /// so `+` is the narrowest way to still match that text.
  static String withoutPlaceholders(String filter) {
    return Stream.of(filter.split("/", -1))
        .map(level -> hasPlaceholder(level) ? "+" : level)
        .collect(Collectors.joining("/"));
  }

  /// @param listener the listener that the rule applies to, or null for all listeners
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

  /// Returns the approximate number of characters that this rule takes up in the configuration
  /// file.
  int chars() {
    return 60
        + Stream.of(filter, username, clientId)
            .filter(Objects::nonNull)
            .mapToInt(String::length)
            .sum();
  }
}
