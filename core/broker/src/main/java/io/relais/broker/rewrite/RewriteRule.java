package io.relais.broker.rewrite;

import com.google.re2j.PatternSyntaxException;
import io.relais.protocol.Topics;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A rule that rewrites topics.
///
/// @param source a filter for the topics that the rule applies to. Subscription filters are matched
///   against it as if they were topics
/// @param regex an RE2 expression that must match somewhere in the topic
/// @param destination the new topic. `$1` to `$9` insert groups of the expression, `%u` inserts the
///   user name, and `%c` inserts the client ID
public record RewriteRule(Action action, String source, String regex, String destination) {
  public static final int RULES_MAX = 100;
  public static final int REGEX_LENGTH_MAX = 1_024;

  private static final String SAMPLE_VALUE = "x";

  public enum Action {
    PUBLISH,
    SUBSCRIBE,
    ALL
  }

  /// A part of a rule's destination template: literal text or a placeholder.
  sealed interface Part {
    record Text(String text) implements Part {}

    record Group(int number) implements Part {}

    record Username() implements Part {}

    record ClientId() implements Part {}
  }

  /// @throws IllegalArgumentException if a parameter is invalid
  public RewriteRule {
    String problem = problemWithSource(source);
    problem = problem == null ? problemWithRegex(regex) : problem;
    problem = problem == null ? problemWithDestination(destination, regex) : problem;
    if (problem != null) {
      throw new IllegalArgumentException("A rule for " + source + ": " + problem);
    }
  }

  /// Returns an error message that says what is wrong with `source`, or null if it is valid.
  public static @Nullable String problemWithSource(String source) {
    return Topics.problemWithFilter(source);
  }

  /// Returns what is wrong with `regex`, or null if it is valid. The result is a sentence without
  /// its subject, such as "is not a valid regular expression".
  public static @Nullable String problemWithRegex(String regex) {
    if (regex.isEmpty() || regex.length() > REGEX_LENGTH_MAX) {
      return "has %d characters, but must have 1 to %d".formatted(regex.length(), REGEX_LENGTH_MAX);
    }
    try {
      Regexes.compile(regex);
      return null;
    } catch (PatternSyntaxException e) {
      return "is not a valid regular expression: "
          + e.getDescription()
          + " at '"
          + e.getPattern()
          + "'";
    }
  }

  /// Returns what is wrong with `destination`, or null if it is valid. The result is a sentence
  /// without its subject, such as "begins with $, which is reserved".
  ///
  /// @param regex the expression that defines the groups. If it is invalid, group numbers are not
  ///   checked
  public static @Nullable String problemWithDestination(String destination, String regex) {
    if (destination.startsWith("$") && !destination.matches("(?s)\\$[0-9].*")) {
      return "begins with $, which is reserved";
    }
    int groups = problemWithRegex(regex) == null ? Regexes.compile(regex).groupCount() : 9;
    var example = new StringBuilder();
    for (Part part : parts(destination)) {
      if (part instanceof Part.Group(int number) && number > groups) {
        return "uses $%d, but the regular expression has %d groups".formatted(number, groups);
      }
      example.append(part instanceof Part.Text(String text) ? text : SAMPLE_VALUE);
    }
    String problem = Topics.problemWithFilter(example.toString());
    return problem == null ? null : "does not produce a valid topic: " + problem;
  }

  List<Part> parts() {
    return parts(destination);
  }

  private static List<Part> parts(String destination) {
    List<Part> parts = new ArrayList<>();
    var text = new StringBuilder();
    int at = 0;
    while (at < destination.length()) {
      Part special = at + 1 < destination.length() ? special(destination, at) : null;
      if (special == null) {
        text.append(destination.charAt(at++));
        continue;
      }
      if (!text.isEmpty()) {
        parts.add(new Part.Text(text.toString()));
        text.setLength(0);
      }
      parts.add(special);
      at += 2;
    }
    if (!text.isEmpty()) {
      parts.add(new Part.Text(text.toString()));
    }
    return parts;
  }

  private static @Nullable Part special(String destination, int at) {
    char next = destination.charAt(at + 1);
    return switch (destination.charAt(at)) {
      case '$' -> next >= '0' && next <= '9' ? new Part.Group(next - '0') : null;
      case '%' ->
          switch (next) {
            case 'u' -> new Part.Username();
            case 'c' -> new Part.ClientId();
            default -> null;
          };
      default -> null;
    };
  }
}
