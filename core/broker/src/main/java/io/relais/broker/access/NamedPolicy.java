package io.relais.broker.access;

import java.util.function.Consumer;

/// A policy that applies in addition to the access rules.
///
/// @param name the name shown in explanations, such as `authorization.office-hours`
public record NamedPolicy(String name, Policy policy) {
  /// The callback of a caller that wants to explain a verdict. A policy with several sources passes
  /// the deciding source to `source` before it reports the verdict.
  public record Asker(Consumer<Policy.Verdict> later, Consumer<String> source)
      implements Consumer<Policy.Verdict> {
    @Override
    public void accept(Policy.Verdict verdict) {
      later.accept(verdict);
    }
  }
}
