package io.relais.features.telemetry.imports;

import io.relais.rules.history.Column;
import io.relais.rules.history.Measurement;
import io.relais.rules.rule.NamedFilter;
import io.relais.rules.rule.Rule;
import io.relais.rules.rule.Trees;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Determines whether the rows of a file are MQTT messages for a rule, in the form in which
/// Telegraf stores them: the topic and the values of the payload.
///
/// Owner: one import. Limits: [#NAMES_MAX] and [#TAG_VALUES_MAX].
final class TopicSurvey {
  static final String TOPIC = "topic";
  static final String HOST = "host";

  private static final int NAMES_MAX = 10 * Rule.FIELDS_MAX;
  private static final int NAME_CHARS_MAX = 1_000;
  private static final int TAG_VALUES_MAX = 100_000;

  /// The survey results for one candidate topic prefix, such as a tenant's prefix. They cover the
  /// rows whose topics match the data rule's filter once that prefix is added.
  static final class Matches {
    /// The prefix to add to the topics in the file.
    final String prefix;

    final Set<String> columns = new HashSet<>();

    /// The tags that differ between rows of one topic.
    final Set<String> varyingTags = new HashSet<>();

    private final Map<String, String> firstValues = new HashMap<>(); // by topic and tag

    private Matches(String prefix) {
      this.prefix = prefix;
    }

    private void add(String topic, FileRow row) {
      row.cells().keySet().forEach(column -> addName(column, columns));
      row.tags()
          .forEach(
              (tag, value) -> {
                String key = Fingerprint.of(topic + '\0' + tag);
                String first = firstValues.get(key);
                if (first == null && firstValues.size() < TAG_VALUES_MAX) {
                  firstValues.put(key, Fingerprint.of(value));
                } else if (first != null && !first.equals(Fingerprint.of(value))) {
                  addName(tag, varyingTags);
                }
              });
    }

    private static void addName(String name, Set<String> to) {
      if (to.size() < NAMES_MAX && name.length() <= NAME_CHARS_MAX) {
        to.add(name);
      }
    }
  }

  private final Rule rule;
  private final NamedFilter filter;
  private final boolean storesHost;
  private final List<String> prefixes = new ArrayList<>(List.of(""));
  private final TreeMap<Integer, Matches> matches = new TreeMap<>(); // by index into `prefixes`
  private @Nullable String otherTopic;

  /// @param stored the measurement in which the data rule has already stored points, or null if
  ///   there is none
  /// @param fixedTags the tags that are added to all rows
  TopicSurvey(Rule rule, @Nullable Measurement stored, Map<String, String> fixedTags) {
    this.rule = rule;
    filter = new NamedFilter(rule.filter());
    storesHost =
        stored != null
            && List.of(Column.Kind.values()).stream()
                .flatMap(kind -> stored.columns(kind).stream())
                .anyMatch(column -> column.name().equals(HOST));
    // Treat the leading levels of the filter as possible topic prefixes. The filter of a tenant's
    // data rule includes the tenant's prefix, but the topics that the tenant's clients have
    // recorded do not. The filter must have another non-wildcard level after the prefix, or almost
    // any topic would match.
    List<String> levels = List.of(rule.filter().split("/", -1));
    for (int i = 0; levels.stream().skip(i + 1L).anyMatch(TopicSurvey::isFixed); i++) {
      String level = levels.get(i);
      String text = isFixed(level) ? level : fixedTags.get(level.replaceAll("[{}]", ""));
      if (text == null) {
        break;
      }
      prefixes.add(prefixes.getLast() + text + "/");
    }
  }

  private static boolean isFixed(String level) {
    return !level.matches("[+#]|\\{.*");
  }

  /// @return null if the row has no topic
  static @Nullable String topicOf(FileRow row) {
    Object cell = row.cells().get(TOPIC);
    return row.tags().getOrDefault(TOPIC, cell == null ? null : Trees.text(cell));
  }

  void survey(FileRow row) {
    String topic = topicOf(row);
    if (topic == null || isPointOfRule(row)) {
      return;
    }
    for (int i = 0; i < prefixes.size(); i++) {
      String prefix = prefixes.get(i);
      if (filter.matches(prefix + topic)) {
        matches.computeIfAbsent(i, unused -> new Matches(prefix)).add(topic, row);
        return;
      }
    }
    otherTopic = otherTopic == null ? topic : otherTopic;
  }

  /// Whether the row is a point that the rule has already processed, so that its fields are already
  /// named and scaled. An export from Relais, or from one of its sinks, can have a `topic` tag too.
  private boolean isPointOfRule(FileRow row) {
    boolean hasOtherHost =
        has(row, HOST)
            && !storesHost
            && !filter.givesTag(HOST)
            && !rule.layout().tags().contains(HOST);
    return (row.measurement() == null || row.measurement().equals(rule.name()))
        && !hasOtherHost
        && filter.tags().stream().allMatch(tag -> has(row, tag));
  }

  private static boolean has(FileRow row, String column) {
    return row.tags().containsKey(column) || row.cells().containsKey(column);
  }

  /// Returns the survey results for the shortest topic prefix with which rows match the rule's
  /// filter, or null if no row is a message for the rule.
  @Nullable Matches matches() {
    return matches.isEmpty() ? null : matches.firstEntry().getValue();
  }

  /// Returns a topic that does not match the filter, or null if there is none.
  @Nullable String otherTopic() {
    return otherTopic;
  }
}
