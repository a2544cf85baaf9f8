package io.relais.broker.access;

import java.util.List;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/// The filter of an access rule for one client, with the client's user name and client ID inserted.
/// The inserted names are compared literally: a user named `+` does not get a wildcard, a user
/// named `a/b` does not match two levels, and a client named `$SYS` gets none of the broker's
/// topics.
///
/// Owner: immutable.
public final class FilterPattern {
  private static final String SINGLE_LEVEL = "+";
  private static final String MULTI_LEVEL = "#";
  private static final String USER = "%u";
  private static final String CLIENT = "%c";

  private final String[] levels;
  private final boolean[] wild;

  private FilterPattern(String[] levels, boolean[] wild) {
    this.levels = levels;
    this.wild = wild;
  }

  /// Whether a filter contains `%u` or `%c`.
  public static boolean namesClients(String filter) {
    return filter.contains(USER) || filter.contains(CLIENT);
  }

  /// Creates the pattern for a filter that contains neither `%u` nor `%c`.
  public static FilterPattern of(String filter) {
    String[] levels = filter.split("/", -1);
    boolean[] wild = new boolean[levels.length];
    for (int i = 0; i < levels.length; i++) {
      wild[i] = levels[i].equals(SINGLE_LEVEL) || levels[i].equals(MULTI_LEVEL);
    }
    return new FilterPattern(levels, wild);
  }

  /// @param isWildcard tests whether the level at an index is a wildcard. The other levels are
  ///   compared literally
  public static FilterPattern ofLevels(List<String> levels, IntPredicate isWildcard) {
    boolean[] wild = new boolean[levels.size()];
    for (int i = 0; i < wild.length; i++) {
      wild[i] = isWildcard.test(i);
    }
    return new FilterPattern(levels.toArray(String[]::new), wild);
  }

  /// @return null if the filter cannot match anything for this client
  public static @Nullable FilterPattern of(String filter, Client client) {
    FilterPattern pattern = of(filter);
    String[] levels = pattern.levels;
    for (int i = 0; i < levels.length; i++) {
      if (namesClients(levels[i])) {
        String level = withNames(levels[i], client);
        if (level == null || i == 0 && level.startsWith("$") && !filter.startsWith("$")) {
          return null;
        }
        levels[i] = level;
      }
    }
    return pattern;
  }

  /// Replaces `%u` and `%c` in a single pass, so that a name that itself contains `%c` is not
  /// expanded.
  private static @Nullable String withNames(String level, Client client) {
    var text = new StringBuilder();
    for (int at = 0; at < level.length(); ) {
      boolean isUser = level.startsWith(USER, at);
      if (isUser && client.username() == null) {
        return null;
      }
      if (isUser || level.startsWith(CLIENT, at)) {
        text.append(isUser ? client.username() : client.ownId());
        at += USER.length();
      } else {
        text.append(level.charAt(at++));
      }
    }
    return text.toString();
  }

  /// Returns a topic filter that matches the same topics, or null if no topic can match.
  @Nullable String asFilter() {
    for (int i = 0; i < levels.length; i++) {
      if (!wild[i] && levels[i].chars().anyMatch(c -> c == '/' || c == '+' || c == '#')) {
        return null;
      }
    }
    return String.join("/", levels);
  }

  private boolean isMultiLevel(int level) {
    return wild[level] && levels[level].equals(MULTI_LEVEL);
  }

  boolean matches(String topic) {
    return covers(topic, false);
  }

  /// Whether this pattern matches all topics that the given filter matches.
  public boolean coversFilter(String filter) {
    return covers(filter, true);
  }

  private boolean covers(String other, boolean isFilter) {
    if (wild[0] && other.startsWith("$")) { // [MQTT-4.7.2-1]
      return false;
    }
    int from = 0;
    for (int i = 0; ; i++) {
      if (i < levels.length && isMultiLevel(i)) {
        return true;
      }
      if (from < 0 || i == levels.length) {
        return from < 0 && i == levels.length;
      }
      int slash = other.indexOf('/', from);
      int end = slash < 0 ? other.length() : slash;
      boolean otherIsWild =
          isFilter && end - from == 1 && (other.charAt(from) == '+' || other.charAt(from) == '#');
      if (wild[i]) {
        if (otherIsWild && other.charAt(from) == '#') {
          // `+/#` matches the same topics as `#`
          return i == 0 && levels.length == 2 && isMultiLevel(1);
        }
      } else if (otherIsWild || !isText(levels[i], other, from, end)) {
        return false;
      }
      from = slash < 0 ? -1 : slash + 1;
    }
  }

  /// Whether some topic matches both this pattern and the given filter.
  public boolean overlaps(String filter) {
    boolean system = filter.startsWith("$");
    boolean otherBeginsWild = filter.startsWith(SINGLE_LEVEL) || filter.startsWith(MULTI_LEVEL);
    if (wild[0] && system || otherBeginsWild && !wild[0] && levels[0].startsWith("$")) {
      return false;
    }
    int from = 0;
    for (int i = 0; ; i++) {
      if (i < levels.length && isMultiLevel(i)) {
        return true;
      }
      if (from < 0) {
        return i == levels.length;
      }
      int slash = filter.indexOf('/', from);
      int end = slash < 0 ? filter.length() : slash;
      boolean single = end - from == 1;
      if (single && filter.charAt(from) == '#') {
        return true; // `a/#` also matches `a`
      }
      if (i == levels.length) {
        return false;
      }
      boolean otherIsSingleLevel = single && filter.charAt(from) == '+';
      if (!wild[i] && !otherIsSingleLevel && !isText(levels[i], filter, from, end)) {
        return false;
      }
      from = slash < 0 ? -1 : slash + 1;
    }
  }

  private static boolean isText(String level, String other, int from, int end) {
    return level.length() == end - from && other.startsWith(level, from);
  }
}
