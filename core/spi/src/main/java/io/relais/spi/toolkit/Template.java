package io.relais.spi.toolkit;

import io.relais.spi.Violations;
import java.util.List;
import java.util.Objects;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A string with placeholders in braces, such as `plant.{site}`. A placeholder's name consists of 1
/// to 64 ASCII letters, digits, underscores, dots and hyphens. Braces cannot be escaped.
///
/// To fill a template from a [SinkRecord], call `template.fill(record::value)`.
///
/// @param text The string with its placeholders.
public record Template(String text) {
  /// The placeholders that [SinkRecord#value] supports for every record: `topic` for the MQTT
  /// topic, `client` for the publisher's client ID, and `rule` for the name of the [data
  /// rule][io.relais.spi.Batch] that selected the message. All other placeholders refer to named
  /// wildcards in that rule's topic filter, such as `{site}` in `plant/{site}/#`.
  public static final List<String> RECORD_NAMES = List.of("topic", "rule", "client");

  private static final Pattern NAME = Pattern.compile("\\{([\\w.-]{1,64})}");

  /// Creates a template.
  ///
  /// @throws IllegalArgumentException If a brace is not part of a valid placeholder. The
  ///   exception's message is written to follow the name of a setting, so you can call this
  ///   constructor from [Violations#parses].
  public Template {
    if (!NAME.matcher(text).replaceAll("").matches("[^{}]*")) {
      throw new IllegalArgumentException("has a brace that is not part of a name like {site}");
    }
  }

  /// Returns the names of the placeholders in order of appearance, including duplicates.
  public List<String> names() {
    return NAME.matcher(text).results().map(match -> match.group(1)).toList();
  }

  /// Returns the string with each placeholder replaced by its value.
  ///
  /// @param values Returns the value for a placeholder's name. It must not return null.
  public String fill(UnaryOperator<String> values) {
    return text.indexOf('{') < 0
        ? text
        : NAME.matcher(text)
            .replaceAll(match -> Matcher.quoteReplacement(values.apply(match.group(1))));
  }

  /// Validates a setting whose value is a template. The value must not be empty, or contain control
  /// characters or stray braces.
  ///
  /// @param violations Receives the errors.
  /// @param key The name of the setting.
  /// @param text The value of the setting. Null is valid.
  public static void check(Violations violations, String key, @Nullable String text) {
    violations.text(key, text);
    violations.parses(key, () -> new Template(Objects.requireNonNullElse(text, "")));
  }

  /// Returns the names of the placeholders that must be filled from levels of the message's topic.
  /// These are all placeholders in the templates except [#RECORD_NAMES]. For example,
  /// `{site}.{client}` yields `site`, which requires a topic filter such as `plant/{site}/#`. Use
  /// this method to implement [io.relais.spi.Sink.Settings#levels].
  ///
  /// @param templates The templates. Null elements are ignored.
  /// @throws IllegalArgumentException If a template is invalid.
  public static List<String> levels(@Nullable String... templates) {
    return Stream.of(templates)
        .filter(Objects::nonNull)
        .flatMap(text -> new Template(text).names().stream())
        .filter(name -> !RECORD_NAMES.contains(name))
        .toList();
  }
}
