package io.relais.cli.mosquitto;

import io.relais.protocol.SubscriptionFilter;
import io.relais.protocol.Topics;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Converts a bridge's `topic PATTERN [DIRECTION [QOS [LOCAL-PREFIX [REMOTE-PREFIX]]]]` lines.
final class TopicLines {
  private static final Pattern WORD = Pattern.compile("\"([^\"]*)\"(?!\\S)|\\S+");
  private static final List<String> DEFAULTS = List.of("", "out", "0", "", "");

  private record Topic(
      Line line, String pattern, String direction, String qos, String local, String remote) {
    boolean keepsTopics() {
      return local.isEmpty() && remote.isEmpty();
    }
  }

  private TopicLines() {}

  static List<Map<String, Object>> entries(List<Line> lines, Report report) {
    // mosquitto prefers a matching line that has a local or remote topic prefix, but Relais uses
    // the first matching entry. So the lines with a prefix are sorted first.
    List<Topic> topics =
        lines.stream()
            .map(TopicLines::parse)
            .sorted(Comparator.comparing(Topic::keepsTopics))
            .toList();
    List<Map<String, Object>> entries = new ArrayList<>();
    Set<String> outgoing = new HashSet<>();
    Set<String> incoming = new HashSet<>();
    for (Topic topic : topics) {
      String problem = problem(topic);
      if (problem != null) {
        report.leaveOut(topic.line, topic.line.value() + " is NOT imported: " + problem);
        continue;
      }
      boolean out = !topic.direction.equals("in") && outgoing.add(topic.local + topic.pattern);
      boolean in = !topic.direction.equals("out") && incoming.add(topic.remote + topic.pattern);
      String direction = out && in ? "both" : out ? "out" : in ? "in" : "";
      if (!direction.equals(topic.direction)) {
        report.note(
            topic.line,
            topic.line.value()
                + " has the same filter and direction as another line, whose QoS and prefixes apply");
      }
      if (out || in) {
        Map<String, Object> entry = new LinkedHashMap<>();
        entry.put("filter", topic.pattern);
        entry.put("direction", direction);
        entry.put("qos", topic.qos);
        entry.put("local-prefix", topic.local);
        entry.put("remote-prefix", topic.remote);
        entry.values().removeIf(""::equals);
        entries.add(entry);
      }
    }
    return entries;
  }

  private static Topic parse(Line line) {
    List<String> given =
        WORD.matcher(line.value())
            .results()
            .map(word -> word.group(1) == null ? word.group() : word.group(1))
            .toList();
    // After the pattern, `#` begins a comment.
    List<String> words =
        new ArrayList<>(
            Stream.concat(
                    given.stream().limit(1),
                    given.stream().skip(1).takeWhile(word -> !word.startsWith("#")))
                .toList());
    DEFAULTS.stream().skip(words.size()).forEach(words::add);
    return new Topic(
        line,
        words.get(0),
        words.get(1).toLowerCase(Locale.ROOT),
        words.get(2),
        words.get(3),
        words.get(4));
  }

  private static @Nullable String problem(Topic topic) {
    if (!topic.direction.matches("in|out|both")) {
      return "the direction must be in, out or both";
    }
    if (!topic.qos.matches("[012]")) {
      return "the QoS must be 0, 1 or 2";
    }
    if (topic.pattern.isEmpty() && (topic.local.isEmpty() || topic.remote.isEmpty())) {
      return "without a pattern, it needs both prefixes";
    }
    for (String prefix : List.of(topic.local, topic.remote)) {
      if (!prefix.matches("[^+#]*")) {
        return "a prefix cannot contain a wildcard";
      }
      if (SubscriptionFilter.hasPrefix(prefix + topic.pattern)) {
        return "a bridge accepts only plain filters";
      }
      String wrong = Topics.problemWithFilter(prefix + topic.pattern);
      if (wrong != null) {
        return wrong;
      }
    }
    return null;
  }
}
