package io.relais.api;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// A data rule for some messages.
///
/// @param name one that no rule has
/// @param questions what the messages do not tell
public record ProposedRule(String name, RuleDefinition rule, @Nullable List<Question> questions) {
  public ProposedRule(String name, RuleDefinition rule) {
    this(name, rule, List.of());
  }

  /// A question for a yes or a no.
  ///
  /// @param id its kind, a colon, and what it is about. The kinds are `readings`, `keys`, `tag`,
  ///   `time`, `text`, `bad` and `ignore`
  /// @param answer the one that the rule has taken
  public record Question(String id, String text, boolean answer) {}
}
