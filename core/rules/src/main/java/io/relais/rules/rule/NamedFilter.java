package io.relais.rules.rule;

import io.relais.protocol.Topics;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A topic filter whose levels can have names, like `plant/{site}/{machine}`. Immutable.
public final class NamedFilter {
  /// The placeholder that, as the last level of a filter, makes all remaining levels of a topic the
  /// field name.
  public static final String FIELD_LEVELS = "{field...}";

  private static final String FIELD = "field";
  private static final String TOPIC = "topic";
  private static final int LENGTH_MAX = 1_024;
  private static final Pattern NAMED = Pattern.compile("\\{[A-Za-z][A-Za-z0-9_-]{0,63}}");

  /// The tags and the field name that are taken from a topic.
  ///
  /// @param field the value of the `{field}` level, or an empty string if there is none
  public record Match(SortedMap<String, String> tags, String field) {}

  /// One level of the filter.
  ///
  /// @param text the level in MQTT syntax, so `+` for a named level like `{site}`
  private record Level(String text, @Nullable String name) {}

  private final List<Level> levels = new ArrayList<>();
  private final boolean tagsTopic;

  /// The allowed values for the last part of a topic, which the `{field...}` placeholder matches.
  /// If the set is empty, any value is allowed.
  private final SortedSet<String> endings = new TreeSet<>();

  /// Creates the topic filter of a data rule. If the filter ends with `{field...}` and the rule
  /// keeps only the fields that it lists, a topic matches only if its last levels name one of those
  /// fields.
  public static NamedFilter of(Rule rule) {
    var filter = new NamedFilter(rule.filter());
    if (rule.filter().endsWith(FIELD_LEVELS) && !rule.otherFields()) {
      for (Rule.Mapping field : rule.fields()) {
        if (field.template() != null) {
          continue;
        }
        // For the field `a.b.c`, the topic may end in `a`, `a.b` or `a.b.c`.
        String from = field.from() + ".";
        for (int dot = from.indexOf('.'); dot >= 0; dot = from.indexOf('.', dot + 1)) {
          filter.endings.add(from.substring(0, dot));
        }
      }
      filter.endings.removeIf(
          ending ->
              ending.isEmpty()
                  || ending.contains("+")
                  || ending.contains("#")
                  || (filter.levels.size() == 1 && ending.startsWith("$")));
      rule.fields().stream()
          .filter(field -> field.template() != null)
          .forEach(field -> filter.addEnding(field.from()));
    }
    return filter;
  }

  private void addEnding(String topicFilter) {
    String[] parts = topicFilter.split("/", levels.size());
    String ending = parts[parts.length - 1];
    if (levels.size() == 1 && ending.startsWith("$")) {
      return;
    }
    for (Iterator<String> others = endings.iterator(); others.hasNext(); ) {
      String both = merged(ending, others.next());
      if (both != null) {
        ending = both;
        others.remove();
        others = endings.iterator();
      }
    }
    endings.add(ending);
  }

  /// Returns a filter that covers both filters, or null if no topic matches both.
  private static @Nullable String merged(String first, String second) {
    String[] left = first.split("/", -1);
    String[] right = second.split("/", -1);
    var both = new StringJoiner("/");
    for (int i = 0; i < Math.max(left.length, right.length); i++) {
      String a = i < left.length ? left[i] : null;
      String b = i < right.length ? right[i] : null;
      if ("#".equals(a) || "#".equals(b)) {
        return both.add("#").toString();
      }
      if (a == null || b == null || !(a.equals(b) || a.equals("+") || b.equals("+"))) {
        return null;
      }
      both.add(a.equals(b) ? a : "+");
    }
    return both.toString();
  }

  /// @param filter the filter. An empty filter matches no topic, and is used by data rules that get
  ///   their points from InfluxDB clients
  /// @throws IllegalArgumentException if the filter is invalid. The message describes the problem
  public NamedFilter(String filter) {
    require(
        filter.length() <= LENGTH_MAX,
        "must have 1 to 1,024 characters, like plant/{site}/{machine}");
    require(filter.equals(Texts.name(filter)), "must not contain control characters");
    require(!filter.startsWith("$"), "must not start with $: rules read client topics");
    Set<String> names = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
    boolean unnamed = false;
    String[] parts = filter.isEmpty() ? new String[0] : filter.split("/", -1);
    for (String text : parts) {
      if (text.equals(FIELD_LEVELS)) {
        require(
            levels.size() == parts.length - 1 && names.add(FIELD),
            "can have {field...} only as its last level, and not together with {field}");
        levels.add(new Level("#", FIELD));
        continue;
      }
      if (NAMED.matcher(text).matches()) {
        String name = text.substring(1, text.length() - 1);
        require(names.add(name), "has " + text + " twice. Give each level its own name");
        levels.add(new Level("+", name));
        continue;
      }
      require(
          !text.contains("{") && !text.contains("}"),
          "has the level \""
              + text
              + "\". A name fills a whole level, like {site}. It starts with a letter, and has up to 64 letters, digits, _ and -");
      if (text.contains("+") || text.contains("#")) {
        require(
            text.length() == 1, "has the level \"" + text + "\". + and # must fill a whole level");
        require(
            text.equals("+") || levels.size() == parts.length - 1,
            "can have # only as its last level");
        unnamed = true;
      }
      levels.add(new Level(text, null));
    }
    require(
        !names.contains("time"),
        "has {time}, which is the name of a point's time. Choose another name");
    require(
        !unnamed || names.add(TOPIC),
        "has {topic}, but + and # already produce this tag. Choose another name");
    require(names.size() <= Points.TAGS_MAX, "can have at most " + Points.TAGS_MAX + " names");
    tagsTopic = unnamed;
  }

  private static void require(boolean condition, String message) {
    if (!condition) {
      throw new IllegalArgumentException(message);
    }
  }

  /// Whether this filter produces a tag with this name from topics, as `plant/{site}` produces the
  /// tag `site`. This is true even if the level is empty in a particular topic. The comparison
  /// ignores case, because SQL does.
  public boolean givesTag(String tag) {
    return tagsTopic && TOPIC.equalsIgnoreCase(tag)
        || levels.stream()
            .anyMatch(level -> tag.equalsIgnoreCase(level.name) && !FIELD.equals(level.name));
  }

  /// Whether this filter can produce data points with these tags. If not, stored points with these
  /// tags were recorded before the data rule's filter was changed.
  public boolean fits(Map<String, String> tags) {
    if (levels.isEmpty()) {
      return tags.containsKey(Rule.MEASUREMENT_TAG);
    }
    String topic = tags.get(TOPIC);
    boolean topicFits =
        tagsTopic ? topic != null && matches(topic) : topic == null || givesTag(TOPIC);
    return topicFits
        && levels.stream()
            .allMatch(
                level ->
                    level.name == null || level.name.equals(FIELD) || tags.containsKey(level.name));
  }

  /// Returns the MQTT filter, with `+` for each named level.
  public String topicFilter() {
    return levels.stream().map(Level::text).collect(Collectors.joining("/"));
  }

  /// Returns MQTT filters that together match exactly the same topics as this filter. No two of
  /// them overlap.
  public List<String> topicFilters() {
    String all = topicFilter();
    return endings.isEmpty()
        ? List.of(all)
        : endings.stream().map(ending -> all.substring(0, all.length() - 1) + ending).toList();
  }

  /// Returns the zero-based position of a named level, or -1 if no level has this name.
  public int position(String name) {
    for (int i = 0; i < levels.size(); i++) {
      if (name.equals(levels.get(i).name)) {
        return i;
      }
    }
    return -1;
  }

  /// Returns the values of the named levels in a topic. Some may be missing if the message was
  /// recorded before the filter changed.
  public Map<String, String> levelsOf(String topic) {
    String[] parts = topic.split("/", levels.size() + (levels.getLast().text.equals("#") ? 0 : 1));
    Map<String, String> named = new HashMap<>();
    for (int i = 0; i < Math.min(parts.length, levels.size()); i++) {
      String name = levels.get(i).name;
      if (name != null) {
        named.put(name, parts[i]);
      }
    }
    return named;
  }

  /// Returns the names of the tags that this filter derives from topics.
  public List<String> tags() {
    return Stream.concat(
            levels.stream().flatMap(level -> Stream.ofNullable(level.name)), Stream.of(TOPIC))
        .filter(this::givesTag)
        .distinct()
        .toList();
  }

  public boolean matches(String topic) {
    return match(topic) != null;
  }

  /// Extracts the tags and the field name from a topic. A topic that does not match was recorded
  /// before the filter changed, and is stored in the `topic` tag.
  public Match read(String topic) {
    Match match = match(topic);
    if (match != null && !tagsTopic) {
      return match;
    }
    Match tagged = match == null ? new Match(new TreeMap<>(), "") : match;
    tagged.tags().put(TOPIC, Texts.name(topic));
    return tagged;
  }

  private @Nullable Match match(String topic) {
    if (topic.startsWith("$")) {
      return null;
    }
    SortedMap<String, String> tags = new TreeMap<>();
    String field = "";
    int start = 0;
    for (Level level : levels) {
      if (level.text().equals("#") && level.name() != null) {
        String ending = topic.substring(Math.min(start, topic.length()));
        return endings.isEmpty()
                || endings.contains(ending)
                || endings.stream()
                    .anyMatch(endingFilter -> Topics.matches("/" + endingFilter, "/" + ending))
            ? new Match(tags, ending)
            : null;
      }
      if (level.text().equals("#")) {
        return new Match(tags, field);
      }
      if (start > topic.length()) {
        return null;
      }
      int slash = topic.indexOf('/', start);
      int end = slash < 0 ? topic.length() : slash;
      if (!level.text().equals("+")) {
        if (end - start != level.text().length() || !topic.startsWith(level.text(), start)) {
          return null;
        }
      } else if (FIELD.equals(level.name())) {
        field = topic.substring(start, end);
      } else if (level.name() != null && end > start) {
        tags.put(level.name(), Texts.name(topic.substring(start, end)));
      }
      start = end + 1;
    }
    return start > topic.length() ? new Match(tags, field) : null;
  }
}
