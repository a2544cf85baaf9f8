package io.relais.plugins.bridge;

import io.relais.protocol.Topics;
import org.jspecify.annotations.Nullable;

/// Which messages cross a bridge in one direction, and how their topics change.
///
/// @param pattern follows the prefixes; empty: the prefixes are whole topics
/// @param from the prefix at the broker that has the message
/// @param to the prefix at the broker that gets it
public record TopicMap(String pattern, String from, String to, int qos) {
  public String filter() {
    return from + pattern;
  }

  public TopicMap reversed() {
    return new TopicMap(pattern, to, from, qos);
  }

  /// @return null if the map does not apply
  @Nullable String apply(String topic) {
    if (!Topics.matches(filter(), topic)) {
      return null;
    }
    // `a/#` also matches `a`.
    String mapped =
        topic.startsWith(from)
            ? to + topic.substring(from.length())
            : to.substring(0, Math.max(0, to.length() - 1));
    // Without its prefix, a topic could begin with `$`, and have a meaning for the other broker.
    return mapped.startsWith("$") && !(to + pattern).startsWith("$") ? null : mapped;
  }
}
