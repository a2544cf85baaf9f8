package io.relais.features.discovery;

import static java.util.Objects.requireNonNullElse;

import io.relais.protocol.Topics;
import io.relais.telemetry.rule.Texts;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Where a value is in the messages of a topic.
///
/// @param path like `ENERGY.Power`; empty: the whole payload; null: its template is not understood
record ValueSource(String topic, @Nullable String path, double scale) {
  private static final int TEMPLATE_CHARS_MAX = 400;
  private static final Pattern KEY =
      Pattern.compile(
          "\\.get\\(['\"]([^'\"]++)['\"](?:,[^()]*+)?\\)|\\.(\\w++)|\\[\\s*+['\"]([^'\"]++)['\"]\\s*+]|\\[(\\d++)]");

  /// Filters that leave a value as it is, except for its rounding.
  private static final String FILTERS =
      "(?:[\\s)]|\\|\\s*+(?:float|int(?!\\([^)]*[,=])|round|default|d|string|truncate|trim|is_defined|tojson)\\b(?:\\([^()]*+\\))?)*+";

  private static final Pattern TEMPLATE =
      Pattern.compile(
          "\\{\\{-?(?:[\\s(]|float\\()*+value(?:_json(?<path>(?:"
              + KEY.pattern()
              + ")*+))?"
              + FILTERS
              + "(?:(?<operator>[*/])\\s*+(?<factor>-?\\d{1,9}(?:\\.\\d{1,9})?)"
              + FILTERS
              + ")?(?:if value_json\\S* is defined(?: else \\S+)?\\s*)?-?}}");

  /// @throws IllegalArgumentException if the topic is no topic filter
  ValueSource {
    if (topic.length() > LastMessages.TOPIC_CHARS_MAX || Topics.problemWithFilter(topic) != null) {
      throw new IllegalArgumentException(
          "'"
              + Texts.cut(topic, 80)
              + "' is no topic of up to 512 characters in which + and # fill a level, and # only the last");
    }
  }

  ValueSource(String topic, String path) {
    this(topic, path, 1);
  }

  /// A config must not make Relais listen to everything, or to the broker's own topics.
  static boolean isFollowed(String topic) {
    return !topic.startsWith("$") && !topic.contains("#") && !topic.matches("[+/]+");
  }

  /// @param template of Home Assistant; empty: there is none
  static ValueSource of(String topic, String template) {
    Matcher parts = TEMPLATE.matcher(template.isBlank() ? "{{value}}" : template.strip());
    if (template.length() > TEMPLATE_CHARS_MAX || !isFollowed(topic) || !parts.matches()) {
      return new ValueSource(topic, null, 1);
    }
    String path =
        KEY.matcher(requireNonNullElse(parts.group("path"), ""))
            .results()
            .flatMap(key -> IntStream.rangeClosed(1, key.groupCount()).mapToObj(key::group))
            .filter(Objects::nonNull)
            .collect(Collectors.joining("."));
    double factor = Double.parseDouble(requireNonNullElse(parts.group("factor"), "1"));
    return new ValueSource(
        topic,
        factor == 0 ? null : path,
        "/".equals(parts.group("operator")) ? 1 / factor : factor);
  }
}
