package io.relais.api;

import java.util.List;

/// A data rule that Relais proposes for sample messages, without saving it. A data rule turns MQTT
/// messages into time series points. Returned by `POST /api/v1/rules/proposal`.
///
/// @param name A suggested name that no existing rule has.
/// @param rule The proposed rule, which you can save with `PUT /api/v1/rules/{name}`.
/// @param questions Yes-or-no questions about choices that Relais could not infer from the
///   messages, and had to guess. Empty if there are none.
public record ProposedRule(String name, RuleDefinition rule, List<Question> questions) {

  /// A yes-or-no question about the sample messages, whose answer affects the [ProposedRule]. To
  /// answer it, repeat the request with the question's ID in the `yes` or `no` query parameter.
  ///
  /// @param id The ID of the question, in the form `KIND:SUBJECT`. The subject is the part of the
  ///   payload that the question is about. The kinds are `readings` (is each array element a
  ///   separate reading?), `keys` (are the object keys device names?), `tag` (does the field
  ///   identify the device?), `time` (is it the timestamp?), `text` (is it a code rather than a
  ///   number?), `bad` (does it mark a bad reading?) and `ignore` (should its numbers be left
  ///   out?).
  /// @param text The question, in English.
  /// @param answer The answer that the proposed rule is based on: the answer from the request, or
  ///   else Relais's guess.
  public record Question(String id, String text, boolean answer) {}
}
