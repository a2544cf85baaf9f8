package io.relais.broker.access;

import java.util.function.Consumer;

/// A callback that tells a [Policy] that no client is waiting for the result of this permission
/// check. The policy may then use a cached denial without refreshing it. The broker limits how many
/// of these checks are in flight.
public record BackgroundCheck(Consumer<Policy.Verdict> later) implements Consumer<Policy.Verdict> {
  /// A check that needs an immediate result. A later result would be discarded, so the policy
  /// should use only its cache, and not query an external service.
  public static final BackgroundCheck CACHE_ONLY = new BackgroundCheck(unused -> {});

  @Override
  public void accept(Policy.Verdict verdict) {
    later.accept(verdict);
  }
}
