package io.relais.protocol;

import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The rules for topic names and filters [MQTT 5.0 section 4.7]. Names and filters are compared
/// byte by byte, so they are case-sensitive [MQTT-4.7.3-4] [v3:MQTT-4.7.3-4].
public final class Topics {
  /// The topic on which a Mosquitto broker that bridges to this broker publishes its connection
  /// state.
  private static final Pattern BRIDGE_STATE =
      Pattern.compile("\\$SYS/broker/connection/[^/]+/state");

  private Topics() {}

  /// Returns why this is not a valid topic name, or null if it is.
  public static @Nullable String problemWithName(String topic) {
    String problem = problemWithText(topic, "A topic");
    if (problem != null) {
      return problem;
    }
    for (int i = 0; i < topic.length(); i++) {
      if (topic.charAt(i) == '+' || topic.charAt(i) == '#') { // [MQTT-4.7.0-1] [v3:MQTT-4.7.1-1]
        return "A topic must not contain wildcards, but there is a '%c' at index %d"
            .formatted(topic.charAt(i), i);
      }
    }
    return null;
  }

  /// Returns why this is not a valid topic filter, or null if it is valid. The prefixes `$share/`
  /// and `$exclusive/` get no special treatment; use [SubscriptionFilter] to parse them.
  public static @Nullable String problemWithFilter(String filter) {
    String problem = problemWithText(filter, "A topic filter");
    if (problem != null) {
      return problem;
    }
    for (int i = 0; i < filter.length(); i++) {
      char c = filter.charAt(i);
      if (c != '+' && c != '#') {
        continue;
      }
      boolean begins = i == 0 || filter.charAt(i - 1) == '/';
      boolean ends = i == filter.length() - 1 || filter.charAt(i + 1) == '/';
      if (!begins || !ends) { // [MQTT-4.7.1-1] [MQTT-4.7.1-2] [v3:MQTT-4.7.1-2] [v3:MQTT-4.7.1-3]
        return "'%c' must occupy a whole level of a filter, but is only part of a level at index %d"
            .formatted(c, i);
      }
      if (c == '#' && i != filter.length() - 1) { // [MQTT-4.7.1-1] [v3:MQTT-4.7.1-2]
        return "'#' must be the last level of a filter, but more levels follow the '#' at index "
            + i;
      }
    }
    return null;
  }

  private static @Nullable String problemWithText(String text, String subject) {
    if (text.isEmpty()) { // [MQTT-4.7.3-1] [v3:MQTT-4.7.3-1]
      return subject + " must not be empty";
    }
    int nul = text.indexOf('\0');
    if (nul >= 0) { // [MQTT-4.7.3-2] [v3:MQTT-4.7.3-2]
      return subject + " must not contain U+0000, found at index " + nul;
    }
    try {
      int bytes = Utf8.length(text);
      return bytes <= 0xFFFF // [MQTT-4.7.3-3] [v3:MQTT-4.7.3-3]
          ? null
          : subject + " can have at most 65535 bytes of UTF-8, but this one has " + bytes;
    } catch (IllegalArgumentException unpairedSurrogate) {
      return subject + " must be valid UTF-8: " + unpairedSurrogate.getMessage();
    }
  }

  /// Whether only the broker may publish to this topic.
  public static boolean isReserved(String given) {
    String topic = Mount.withoutReserved(given);
    return topic.equals("$SYS")
        || topic.startsWith("$SYS/") && !BRIDGE_STATE.matcher(topic).matches()
        || topic.startsWith("$events/")
        || topic.startsWith("$queue/")
        || topic.startsWith("$replay/");
  }

  /// The number of levels, at least 1.
  public static int levels(String text) {
    int levels = 1;
    for (int slash = text.indexOf('/'); slash >= 0; slash = text.indexOf('/', slash + 1)) {
      levels++;
    }
    return levels;
  }

  /// Returns the heap that the characters of a string need. The JVM uses one byte for each, unless
  /// one of them is beyond Latin-1.
  public static int heapBytes(String text) {
    for (int i = 0; i < text.length(); i++) {
      if (text.charAt(i) > 0xFF) {
        return 2 * text.length();
      }
    }
    return text.length();
  }

  /// Whether a filter matches a topic. This is the simple reference implementation, against which
  /// tests compare [TopicTree].
  public static boolean matches(String filter, String topic) {
    return matches(filter, 0, topic);
  }

  /// Like [#matches(String, String)], for a filter that begins at index `start`. Allocates nothing.
  public static boolean matches(String filter, int start, String topic) {
    for (int from = start, at = 0; ; ) {
      int end = endOfLevel(filter, from);
      char only = end - from == 1 ? filter.charAt(from) : '/';
      if (from == start && (only == '#' || only == '+') && topic.startsWith("$")) {
        return false; // [MQTT-4.7.2-1] [v3:MQTT-4.7.2-1]
      }
      if (only == '#') {
        return true; // `#` also matches the parent level: `a/#` matches `a`
      }
      if (at > topic.length()) {
        return false;
      }
      int topicEnd = endOfLevel(topic, at);
      int length = end - from;
      if (only != '+'
          && (topicEnd - at != length || !topic.regionMatches(at, filter, from, length))) {
        return false;
      }
      if (end == filter.length()) {
        return topicEnd == topic.length();
      }
      from = end + 1;
      at = topicEnd + 1;
    }
  }

  private static int endOfLevel(String text, int from) {
    int slash = text.indexOf('/', from);
    return slash < 0 ? text.length() : slash;
  }

  /// Whether a string has no control characters and no Unicode noncharacters. The standard allows a
  /// receiver to close the connection if a string contains them, and Mosquitto does so.
  public static boolean isPortable(String text) {
    for (int i = 0; i < text.length(); ) {
      int c = text.codePointAt(i);
      if (Character.isISOControl(c) || (c >= 0xFDD0 && c <= 0xFDEF) || (c & 0xFFFE) == 0xFFFE) {
        return false;
      }
      i += Character.charCount(c);
    }
    return true;
  }

  /// Whether all strings in the properties are free of control characters and Unicode
  /// noncharacters.
  public static boolean isPortable(Properties properties) {
    for (Properties.Entry entry : properties.entries()) {
      boolean isPortable =
          switch (entry.value()) {
            case String text -> isPortable(text);
            case Properties.UserProperty(String name, String value) ->
                isPortable(name) && isPortable(value);
            default -> true;
          };
      if (!isPortable) {
        return false;
      }
    }
    return true;
  }

  /// Whether a filter matches every topic that another filter matches.
  public static boolean covers(String wide, String narrow) {
    if (narrow.startsWith("$") && !wide.startsWith("$")) {
      return false;
    }
    String[] outer = wide.split("/", -1);
    String[] inner = narrow.split("/", -1);
    for (int i = 0; i < outer.length; i++) {
      if (outer[i].equals("#")) {
        return true;
      }
      if (i == inner.length
          || inner[i].equals("#")
          || !(outer[i].equals("+") || outer[i].equals(inner[i]))) {
        return false;
      }
    }
    return outer.length == inner.length;
  }

  /// Whether some topic matches both filters.
  public static boolean overlap(String first, String second) {
    if (first.startsWith("$") != second.startsWith("$")) {
      return false;
    }
    String[] left = first.split("/", -1);
    String[] right = second.split("/", -1);
    int common = Math.min(left.length, right.length);
    for (int i = 0; i < common; i++) {
      if (left[i].equals("#") || right[i].equals("#")) {
        return true;
      }
      if (!(left[i].equals("+") || right[i].equals("+") || left[i].equals(right[i]))) {
        return false;
      }
    }
    String[] longer = left.length > common ? left : right;
    return longer.length == common || longer[common].equals("#");
  }
}
