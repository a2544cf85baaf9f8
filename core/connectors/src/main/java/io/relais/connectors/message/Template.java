package io.relais.connectors.message;

import io.relais.spi.Violations;
import java.util.List;
import java.util.Objects;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// A text with names in braces, like `plant.{site}`.
public record Template(String text) {
  private static final Pattern NAME = Pattern.compile("\\{([\\w.-]{1,64})}");

  /// @throws IllegalArgumentException with what is wrong
  public Template {
    if (!NAME.matcher(text).replaceAll("").matches("[^{}]*")) {
      throw new IllegalArgumentException("has a brace that is not part of a name like {site}");
    }
  }

  public List<String> names() {
    return NAME.matcher(text).results().map(one -> one.group(1)).toList();
  }

  public String fill(UnaryOperator<String> values) {
    return text.indexOf('{') < 0
        ? text
        : NAME.matcher(text)
            .replaceAll(one -> Matcher.quoteReplacement(values.apply(one.group(1))));
  }

  /// Checks a key whose value, if it has one, is a template.
  public static void check(Violations violations, String key, @Nullable String text) {
    violations.text(key, text);
    violations.parses(key, () -> new Template(Objects.requireNonNullElse(text, "")));
  }
}
