package io.relais.api;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// A data rule that Relais proposes for sample messages, without saving it. Returned by `POST
/// /api/v1/rules/proposal`.
///
/// @param name A suggested name that no existing rule has.
/// @param rule The proposed rule, which you can save with `PUT /api/v1/rules/{name}`.
/// @param questions The decisions that Relais could not infer from the messages, or an empty list.
///   Never null in a response from this release.
public record ProposedRule(String name, RuleDefinition rule, @Nullable List<Question> questions) {
  /// Creates a proposal without questions.
  public ProposedRule(String name, RuleDefinition rule) {
    this(name, rule, List.of());
  }

  /// A yes-or-no question about the sample messages. To answer it, repeat the request with the
  /// question's ID in the `yes` or `no` query parameter.
  ///
  /// @param id The ID, in the form `KIND:SUBJECT`. The kinds are `readings`, `keys`, `tag`, `time`,
  ///   `text`, `bad` and `ignore`.
  /// @param text The question, in English.
  /// @param answer The answer that the proposed rule is based on: the answer from the request, or
  ///   else Relais's guess.
  public record Question(String id, String text, boolean answer) {}
}
