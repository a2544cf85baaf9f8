package io.relais.api;

/// A data rule for some messages.
///
/// @param name one that no rule has
public record ProposedRule(String name, RuleDefinition rule) {}
