package io.relais.broker.access;

import java.util.function.Consumer;

/// A policy that applies in addition to the access rules.
///
/// @param name the name shown in explanations, such as `authorization.office-hours`
public record NamedPolicy(String name, Policy policy) {
  /// A callback for a caller that wants to know where a policy's decision came from. A policy that
  /// consults several permission sources passes the name of the deciding source to `source` before
  /// it reports the decision.
  public record Asker(Consumer<Policy.Verdict> later, Consumer<String> source)
      implements Consumer<Policy.Verdict> {
    @Override
    public void accept(Policy.Verdict verdict) {
      later.accept(verdict);
    }
  }
}
