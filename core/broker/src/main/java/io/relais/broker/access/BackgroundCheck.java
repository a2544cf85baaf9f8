package io.relais.broker.access;

import java.util.function.Consumer;

/// Tells a [Policy] that no client is waiting for this verdict. The policy may then use a cached
/// denial without refreshing it. The broker limits how many of these checks are in flight.
public record BackgroundCheck(Consumer<Policy.Verdict> later) implements Consumer<Policy.Verdict> {
  /// A late verdict would be discarded, so the policy should not send a request for it.
  public static final BackgroundCheck CACHE_ONLY = new BackgroundCheck(unused -> {});

  @Override
  public void accept(Policy.Verdict verdict) {
    later.accept(verdict);
  }
}
