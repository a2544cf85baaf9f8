package io.relais.protocol;

import static java.util.Objects.requireNonNull;

import org.jspecify.annotations.Nullable;

/// A filter that a client subscribes to: a plain topic filter, `$share/<group>/<filter>`,
/// `$exclusive/<filter>`, `$queue/<name>/<filter>` or `$replay/<from>/<filter>`.
///
/// @param group the `<group>`, `<name>` or `<from>` part; null for the other kinds. `<from>` is the
///   point from which past messages are replayed
/// @param filter the part that is matched against topics
public record SubscriptionFilter(Kind kind, @Nullable String group, String filter) {
  static final String SHARE_PREFIX = "$share/";
  private static final String EXCLUSIVE_PREFIX = "$exclusive/";
  private static final String QUEUE_PREFIX = "$queue/";
  private static final String REPLAY_PREFIX = "$replay/";

  public enum Kind {
    PLAIN,
    /// A shared subscription: each message goes to only one of the subscribers.
    SHARED,
    /// Only one client at a time can have this subscription.
    EXCLUSIVE,
    /// A `$queue` subscription. It works like a shared subscription, but its queue remains after
    /// the last subscriber has left.
    QUEUE,
    /// A `$replay` subscription, which receives recorded past messages, followed by new messages.
    REPLAY
  }

  public SubscriptionFilter {
    if ((kind == Kind.PLAIN || kind == Kind.EXCLUSIVE) != (group == null)) {
      throw new IllegalArgumentException(kind + " with group " + group);
    }
  }

  /// @throws MalformedPacket with TOPIC_FILTER_INVALID if the filter is invalid. The exception
  ///   message gives the reason
  public static SubscriptionFilter parse(String text) throws MalformedPacket {
    if (text.startsWith(SHARE_PREFIX)) { // [MQTT-4.8.2-1]
      return parseShared(text);
    }
    if (text.startsWith(QUEUE_PREFIX)) {
      return parseNamed(Kind.QUEUE, text);
    }
    if (text.startsWith(REPLAY_PREFIX)) {
      return parseNamed(Kind.REPLAY, text);
    }
    return text.startsWith(EXCLUSIVE_PREFIX)
        ? checked(Kind.EXCLUSIVE, null, text.substring(EXCLUSIVE_PREFIX.length()), text)
        : checked(Kind.PLAIN, null, text, text);
  }

  private static SubscriptionFilter parseShared(String text) throws MalformedPacket {
    int slash = text.indexOf('/', SHARE_PREFIX.length());
    if (slash < 0) { // [MQTT-4.8.2-2]
      throw invalid("A shared filter must be $share/<group>/<filter>; no filter follows the group");
    }
    String group = text.substring(SHARE_PREFIX.length(), slash);
    if (group.isEmpty()) { // [MQTT-4.8.2-1]
      throw invalid("The group of a shared filter must have at least one character");
    }
    if (group.indexOf('+') >= 0 || group.indexOf('#') >= 0) { // [MQTT-4.8.2-2]
      throw invalid("The group of a shared filter must not contain '+' or '#'");
    }
    return checked(Kind.SHARED, group, text.substring(slash + 1), text);
  }

  /// Parses a `$queue` or `$replay` filter. A filter like `$queue/#` is valid MQTT, so it is not
  /// rejected as malformed. It becomes a plain filter for which [#isIncomplete] is true.
  private static SubscriptionFilter parseNamed(Kind kind, String text) throws MalformedPacket {
    String[] parts = text.split("/", 3);
    return parts.length < 3 || parts[1].isEmpty() || parts[1].equals("+") || parts[2].isEmpty()
        ? checked(Kind.PLAIN, null, text, text)
        : checked(kind, parts[1], parts[2], text);
  }

  private static SubscriptionFilter checked(
      Kind kind, @Nullable String group, String filter, String text) throws MalformedPacket {
    String problem = Topics.problemWithFilter(filter);
    if (problem == null) {
      // Also check the whole string, to cover its total length and the characters of the group
      // name.
      problem = Topics.problemWithFilter(text);
    }
    if (problem != null) {
      throw invalid(problem);
    }
    return new SubscriptionFilter(kind, group, filter);
  }

  private static MalformedPacket invalid(String problem) {
    return new MalformedPacket(ReasonCode.TOPIC_FILTER_INVALID, problem);
  }

  /// Whether a filter starts with a prefix, such as `$share/`, that is not matched against topics.
  public static boolean hasPrefix(String text) {
    return text.startsWith(SHARE_PREFIX)
        || text.startsWith(EXCLUSIVE_PREFIX)
        || text.startsWith(QUEUE_PREFIX)
        || text.startsWith(REPLAY_PREFIX);
  }

  /// Whether each message goes to only one of the subscribers.
  public boolean isShared() {
    return kind == Kind.SHARED || kind == Kind.QUEUE;
  }

  /// Whether a new subscription gets retained messages.
  public boolean getsRetained() {
    return kind == Kind.PLAIN || kind == Kind.EXCLUSIVE;
  }

  /// Whether the filter starts with `$queue/` or `$replay/`, but is not a complete queue or replay
  /// filter.
  public boolean isIncomplete() {
    return kind == Kind.PLAIN
        && (filter.startsWith(QUEUE_PREFIX) || filter.startsWith(REPLAY_PREFIX));
  }

  /// The filter as the client sent it.
  public String text() {
    return switch (kind) {
      case PLAIN -> filter;
      case SHARED -> SHARE_PREFIX + requireNonNull(group) + '/' + filter;
      case EXCLUSIVE -> EXCLUSIVE_PREFIX + filter;
      case QUEUE -> QUEUE_PREFIX + requireNonNull(group) + '/' + filter;
      case REPLAY -> REPLAY_PREFIX + requireNonNull(group) + '/' + filter;
    };
  }
}
