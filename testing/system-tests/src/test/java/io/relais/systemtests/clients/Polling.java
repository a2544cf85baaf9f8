package io.relais.systemtests.clients;

import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.function.BooleanSupplier;
import org.awaitility.core.ConditionTimeoutException;

/// Waits for conditions that involve several clients. A timeout does not throw, because the caller
/// then reports what each client saw.
final class Polling {
  private static final Duration INTERVAL = Duration.ofMillis(100);

  private Polling() {}

  /// @return whether the condition became true in time
  static boolean until(Duration timeout, BooleanSupplier condition) {
    try {
      await()
          .pollInSameThread()
          .dontCatchUncaughtExceptions()
          .pollDelay(Duration.ZERO)
          .pollInterval(INTERVAL)
          .atMost(timeout)
          .until(condition::getAsBoolean);
      return true;
    } catch (ConditionTimeoutException e) {
      return false;
    }
  }
}
