package io.relais.features.discovery;

import static java.util.Objects.requireNonNullElse;

import io.relais.rules.rule.Trees;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The equivalent of a simple value template, for a data rule field that uses no template. For
/// example, `{{ value_json.ENERGY.Power }}` becomes the path `ENERGY.Power`. Such fields occur in
/// rules that version 1.0.0 created, in clusters that still use the 1.0.0 format, and in rules that
/// users write by hand.
///
/// @param path the JSON path, or empty for the whole payload
record PlainPath(String path, double scale, List<String> offAndOn) {
  private static final int TEMPLATE_CHARS_MAX = 400;
  private static final Pattern KEY =
      Pattern.compile(
          "\\.get\\(['\"]([^'\"]++)['\"](?:,[^()]*+)?\\)|\\.(\\w++)|\\[\\s*+['\"]([^'\"]++)['\"]\\s*+]|\\[(\\d++)]");

  /// Template filters that leave a value unchanged, except for rounding.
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

  /// Patterns for the templates that yield one of two fixed payloads, such as `{{ 'ON' if
  /// value_json.open else 'OFF' }}`.
  private static final List<Pattern> CHOICES =
      List.of(
          Pattern.compile("\\{% if (?<value>\\S++) %}(?<yes>\\w++)\\{% else %}\\w++\\{% endif %}"),
          Pattern.compile(
              "\\{\\{ ?['\"](?<yes>\\w++)['\"] if (?<value>\\S++) else ['\"]\\w++['\"] ?}}"));

  /// @return null if the template of the entity's first source is too complex for a plain path
  static @Nullable PlainPath of(Entity entity) {
    String template = entity.sources().isEmpty() ? "" : entity.sources().getFirst().template();
    if (template.length() > TEMPLATE_CHARS_MAX) {
      return null;
    }
    List<String> offAndOn = entity.offAndOn();
    for (Pattern pattern : CHOICES) {
      Matcher choice = pattern.matcher(template);
      if (!offAndOn.isEmpty() && choice.matches()) {
        template = "{{" + choice.group("value") + "}}";
        offAndOn =
            choice.group("yes").equalsIgnoreCase(offAndOn.getLast())
                ? List.of("false", "true")
                : List.of("true", "false");
      }
    }
    Matcher parts = TEMPLATE.matcher(template);
    if (!parts.matches()) {
      return null;
    }
    String path =
        KEY.matcher(requireNonNullElse(parts.group("path"), ""))
            .results()
            .flatMap(key -> IntStream.rangeClosed(1, key.groupCount()).mapToObj(key::group))
            .filter(Objects::nonNull)
            .collect(Collectors.joining("."));
    double factor = Double.parseDouble(requireNonNullElse(parts.group("factor"), "1"));
    return factor == 0
        ? null
        : new PlainPath(path, "/".equals(parts.group("operator")) ? 1 / factor : factor, offAndOn);
  }

  /// Returns the `from` setting of the data rule field, which says where the field reads its value.
  ///
  /// @param level the topic level that `{field}` matches in the rule's filter, or empty if the
  ///   filter has no such level
  String from(String level) {
    String from = Trees.join(level, path);
    return from.isEmpty() ? "value" : from;
  }
}
