package io.relais.connectors.permissions;

import io.relais.broker.access.Client;
import io.relais.broker.access.FilterPattern;
import io.relais.protocol.Topics;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// A topic filter in a [PermissionRow], with placeholders such as `${clientid}`.
///
/// Clients choose the values of placeholders, so a `+` or `#` in a value is never treated as a
/// wildcard. If a value is unknown or contains a slash, an allow row matches less and a deny row
/// matches more.
///
/// Owner: immutable.
final class RowTopic {
  private static final String EXACT = "eq ";
  private static final String MOUNT_POINT = "${mountpoint}";
  private static final Pattern PLACEHOLDER = Pattern.compile("\\$\\{\\.?([\\w.]+|\\$)}|%[uc]");

  /// @param placeholder the name of the placeholder, or null if this part is literal text
  private record Part(String text, @Nullable String placeholder) {}

  private record Level(List<Part> parts, boolean isWildcard) {}

  private final boolean allows;
  private final boolean isWithinMount;
  private final boolean isExact;
  private final String filter;
  private final List<Level> levels; // empty if there are no placeholders
  private final @Nullable FilterPattern forAllClients;
  private final boolean isValid;

  RowTopic(String topic, boolean allows) {
    this.allows = allows;
    isWithinMount = topic.startsWith(MOUNT_POINT);
    String text = topic.substring(isWithinMount ? MOUNT_POINT.length() : 0);
    isExact = text.startsWith(EXACT);
    String written = text.substring(isExact ? EXACT.length() : 0);
    isValid = Topics.problemWithFilter(written) == null;
    filter = isValid || isExact ? written : widened(written);
    boolean hasPlaceholders = !isExact && PLACEHOLDER.matcher(filter).find();
    levels = hasPlaceholders ? levels(filter) : List.of();
    forAllClients = hasPlaceholders ? null : FilterPattern.of(filter);
  }

  /// Returns the filter that an invalid filter probably means: `a/#` for `a/#/b`, and `a/+` for
  /// `a/b+`.
  private static String widened(String invalid) {
    return invalid.isEmpty()
        ? "#"
        : invalid
            .replaceFirst("(?s)(?<![^/])[^/#]*#.*", "#")
            .replaceAll("(?<![^/])[^/+]*\\+[^/]*", "+");
  }

  private static List<Level> levels(String filter) {
    List<Level> levels = new ArrayList<>();
    for (String level : filter.split("/", -1)) {
      List<Part> parts = new ArrayList<>();
      int end = 0;
      for (Matcher found = PLACEHOLDER.matcher(level); found.find(); end = found.end()) {
        parts.add(new Part(level.substring(end, found.start()), null));
        parts.add(
            switch (found.group()) {
              case "${$}" -> new Part("$", null);
              case "%u" -> new Part("%u", "username");
              case "%c" -> new Part("%c", "clientid");
              default -> new Part(found.group(), found.group(1));
            });
      }
      parts.add(new Part(level.substring(end), null));
      parts.removeIf(part -> part.text.isEmpty());
      levels.add(new Level(List.copyOf(parts), level.equals("+") || level.equals("#")));
    }
    return List.copyOf(levels);
  }

  boolean isValid() {
    return isValid;
  }

  long bytes() {
    return 100 + 4L * filter.length() + 50L * Topics.levels(filter) + 100L * levels.size();
  }

  /// Whether this topic matches the query. Messages are not checked individually on delivery, so a
  /// row that denies part of a subscription filter denies the whole filter.
  boolean matches(TopicQuestion query) {
    Client client = query.client();
    String unmountedTopic =
        client.mount() == null ? query.topic() : client.mount().unmounted(query.topic());
    // Rows written for EMQX omit the tenant's topic prefix (mount point). So a deny row is also
    // matched against the topic without that prefix, to make sure that it takes effect.
    return !isWithinMount && matches(query.topic(), client)
        || (isWithinMount || !allows) && matches(unmountedTopic, client);
  }

  private boolean matches(String topic, Client client) {
    if (isExact) {
      return filter.equals(topic);
    }
    FilterPattern pattern = forAllClients != null ? forAllClients : patternFor(client);
    return pattern != null && (allows ? pattern.coversFilter(topic) : pattern.overlaps(topic));
  }

  /// @return the pattern with the client's values filled in, or null if the row allows nothing for
  ///   this client
  private @Nullable FilterPattern patternFor(Client client) {
    List<String> filled = new ArrayList<>();
    var wildcards = new BitSet();
    for (Level level : levels) {
      String text = fill(level, client);
      if (allows) {
        if (text == null || filled.isEmpty() && beginsSystemTopic(level, text)) {
          return null;
        }
        wildcards.set(filled.size(), level.isWildcard);
        filled.add(text); // not split into levels, so a value with a slash matches no topic
      } else {
        wildcards.set(filled.size(), level.isWildcard || text == null);
        filled.addAll(text == null ? List.of("+") : List.of(text.split("/", -1)));
      }
    }
    return FilterPattern.ofLevels(filled, wildcards::get);
  }

  /// Whether a placeholder makes the filter start with `$`. A client that calls itself `$SYS` must
  /// not gain access to the broker's topics.
  private static boolean beginsSystemTopic(Level first, String filled) {
    return filled.startsWith("$") && first.parts.getFirst().placeholder != null;
  }

  /// @return the level with its placeholders replaced, or null if a value is unknown
  private @Nullable String fill(Level level, Client client) {
    var text = new StringBuilder();
    for (Part part : level.parts) {
      String value = value(part, client);
      if (value == null) {
        return null;
      }
      text.append(value);
    }
    return text.toString();
  }

  private @Nullable String value(Part part, Client client) {
    return switch (part.placeholder) {
      case null -> part.text;
      case "username" -> client.username();
      case "clientid" -> client.ownId();
      case "cert_common_name" -> client.commonName();
      case "zone" -> allows ? TopicQuestion.ZONE : null;
      // Relais has no client attributes, so their value is unknown. In an allow row, any other
      // placeholder stays literal text, as in EMQX. In a deny row, its value is unknown too.
      default -> allows && !part.placeholder.startsWith("client_attrs.") ? part.text : null;
    };
  }
}
