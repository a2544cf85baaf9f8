package io.relais.cluster.membership;

import io.relais.runtime.Clock;
import io.relais.runtime.Interval;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Repeats a request to the leader until it is granted, without blocking its caller.
///
/// Owner: the thread of the state machine that uses it.
public final class LeaderRequest {
  private static final Duration RETRY = Duration.ofMillis(300);

  private final Supplier<CompletableFuture<Boolean>> send;
  private final Interval retries;
  private @Nullable CompletableFuture<Boolean> response;

  /// @param send starts one attempt. The result is true if the leader has agreed
  public LeaderRequest(Supplier<CompletableFuture<Boolean>> send, Clock clock) {
    this.send = send;
    this.retries = new Interval(clock, RETRY);
  }

  /// Whether the leader has granted the request. Call this repeatedly, because it also starts the
  /// next attempt when one is due.
  public boolean isGranted() {
    if (response != null && response.isDone() && !response.join()) {
      response = null;
      retries.endAfter(RETRY);
    }
    if (response == null && retries.tryStart()) {
      response = send.get();
    }
    return response != null && response.getNow(false);
  }

  /// Forgets the response, so that the leader must agree again.
  public void reset() {
    response = null;
  }
}
