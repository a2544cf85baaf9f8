package io.relais.broker.access;

import java.util.function.Consumer;

/// A policy besides the access rules.
///
/// @param name for explanations, like `authorization.office-hours`
public record NamedPolicy(String name, Policy policy) {
  /// Waits for a verdict to explain it. A policy with several sources first tells it which one
  /// decides.
  public record Asker(Consumer<Policy.Verdict> later, Consumer<String> source)
      implements Consumer<Policy.Verdict> {
    @Override
    public void accept(Policy.Verdict verdict) {
      later.accept(verdict);
    }
  }
}
