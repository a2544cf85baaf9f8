package io.relais.plugins.bridge;

import io.relais.protocol.Topics;
import org.jspecify.annotations.Nullable;

/// Defines which messages a bridge forwards in one direction, and how their topics are mapped. The
/// bridge subscribes to `from + pattern`, and replaces `from` with `to` in each topic.
///
/// @param pattern the topic filter after the prefix. If it is empty, `from` and `to` are complete
///   topics
/// @param from the prefix on the source broker
/// @param to the prefix on the destination broker
public record TopicMap(String pattern, String from, String to, int qos) {
  public String filter() {
    return from + pattern;
  }

  public TopicMap reversed() {
    return new TopicMap(pattern, to, from, qos);
  }

  /// @return the mapped topic, or null if this mapping does not apply
  @Nullable String apply(String topic) {
    if (!Topics.matches(filter(), topic)) {
      return null;
    }
    // The filter `a/#` also matches the topic `a`, which lacks the final slash of the prefix `a/`.
    // It is mapped to `to` without the final slash.
    String mapped =
        topic.startsWith(from)
            ? to + topic.substring(from.length())
            : to.substring(0, Math.max(0, to.length() - 1));
    // Do not forward a topic that begins with `$` only because its prefix was removed. It could
    // have a special meaning for the destination broker.
    return mapped.startsWith("$") && !(to + pattern).startsWith("$") ? null : mapped;
  }
}
