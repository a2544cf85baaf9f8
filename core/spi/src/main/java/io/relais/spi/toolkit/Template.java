package io.relais.spi.toolkit;

import io.relais.spi.Violations;
import java.util.List;
import java.util.Objects;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A text with names in braces, like `plant.{site}`.
public record Template(String text) {
  /// What [SinkRecord#value] knows besides the named levels of the rule.
  public static final List<String> RECORD_NAMES = List.of("topic", "rule", "client");

  private static final Pattern NAME = Pattern.compile("\\{([\\w.-]{1,64})}");

  /// @throws IllegalArgumentException with what is wrong
  public Template {
    if (!NAME.matcher(text).replaceAll("").matches("[^{}]*")) {
      throw new IllegalArgumentException("has a brace that is not part of a name like {site}");
    }
  }

  public List<String> names() {
    return NAME.matcher(text).results().map(match -> match.group(1)).toList();
  }

  public String fill(UnaryOperator<String> values) {
    return text.indexOf('{') < 0
        ? text
        : NAME.matcher(text)
            .replaceAll(match -> Matcher.quoteReplacement(values.apply(match.group(1))));
  }

  /// Checks a key whose value, if it has one, is a template.
  public static void check(Violations violations, String key, @Nullable String text) {
    violations.text(key, text);
    violations.parses(key, () -> new Template(Objects.requireNonNullElse(text, "")));
  }

  /// The named levels that a rule must have to fill these templates.
  public static List<String> levels(@Nullable String... templates) {
    return Stream.of(templates)
        .filter(Objects::nonNull)
        .flatMap(text -> new Template(text).names().stream())
        .filter(name -> !RECORD_NAMES.contains(name))
        .toList();
  }
}
