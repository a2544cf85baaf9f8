package io.relais.rules.rule;

import io.relais.protocol.Topics;
import io.relais.rules.rule.Unreadable.Reason;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The topic of a republished message, like `home/{room}/temperature`. Immutable.
public final class TopicTemplate {
  private static final Pattern NAME = Pattern.compile("\\{([^{}]+)}");
  private static final Pattern SEPARATOR = Pattern.compile("(?i)(?<!pm\\d)\\.|\\.(?!\\d)");
  private static final int LENGTH_MAX = 1_024;

  /// The parts of the template, alternating between literal text and placeholder names.
  private final List<String> parts = new ArrayList<>();

  /// @throws IllegalArgumentException if the template is invalid. The message completes a sentence
  ///   that begins with the name of the setting
  public TopicTemplate(String text) {
    String example = NAME.matcher(text).replaceAll("x");
    if (text.length() > LENGTH_MAX
        || !isAllowed(example)
        || example.contains("{")
        || example.contains("}")) {
      throw new IllegalArgumentException(
          "must be a topic like home/{room}/state: up to 1,024 characters, without + and #, and without"
              + " a leading $");
    }
    int at = 0;
    for (Matcher name = NAME.matcher(text); name.find(); at = name.end()) {
      parts.add(text.substring(at, name.start()));
      parts.add(name.group(1));
    }
    parts.add(text.substring(at));
  }

  public List<String> names() {
    return IntStream.range(0, parts.size() / 2).mapToObj(i -> parts.get(2 * i + 1)).toList();
  }

  /// Fills in the known names, for display. Unknown names stay in their braces.
  public String with(Map<String, String> known) {
    return IntStream.range(0, parts.size())
        .mapToObj(
            i ->
                i % 2 == 0
                    ? parts.get(i)
                    : known.getOrDefault(parts.get(i), "{" + parts.get(i) + "}"))
        .collect(Collectors.joining());
  }

  /// @param values looks up the value for a name, and returns null if the message has no such value
  public String fill(Function<String, @Nullable String> values) throws Unreadable {
    var topic = new StringBuilder(parts.getFirst());
    for (int i = 1; i < parts.size(); i += 2) {
      String value = values.apply(parts.get(i));
      if (value == null || topic.length() + value.length() > Character.MAX_VALUE) {
        throw new Unreadable(
            Reason.INVALID_TOPIC,
            "The topic needs {"
                + parts.get(i)
                + "}, "
                + (value == null
                    ? "but the message has no level or field of this name."
                    : "which is too long."));
      }
      topic.append(value).append(parts.get(i + 1));
    }
    return topic.toString();
  }

  /// Sanitizes a string from a publisher, so that it stays within one topic level.
  public static String level(String text) {
    return withoutWildcards(text).replace('/', '_');
  }

  /// Converts a field name like `ENERGY.Power` to topic levels. A name like `PM2.5` stays a single
  /// level.
  public static String levels(String field) {
    return SEPARATOR.matcher(withoutWildcards(field)).replaceAll("/");
  }

  private static String withoutWildcards(String text) {
    return Texts.name(text).replace('+', '_').replace('#', '_');
  }

  public static boolean isAllowed(String topic) {
    return !topic.startsWith("$")
        && Topics.problemWithName(topic) == null
        && Topics.isPortable(topic);
  }
}
