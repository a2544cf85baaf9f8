package io.relais.node.feature;

import io.relais.api.SinkCheck;
import io.relais.runtime.Clock;
import java.io.IOException;
import java.util.concurrent.TimeUnit;

/// What the button Test tries.
public interface Probe {
  /// @return what has answered
  /// @throws IOException with what is wrong
  String run() throws IOException, InterruptedException;

  static SinkCheck timed(Clock clock, Probe probe) {
    long startNanos = clock.nanos();
    boolean works = false;
    String detail;
    try {
      detail = probe.run();
      works = true;
    } catch (IOException e) {
      detail = String.valueOf(e.getMessage());
    } catch (InterruptedException unused) {
      Thread.currentThread().interrupt();
      detail = "The test was interrupted";
    }
    return new SinkCheck(works, detail, TimeUnit.NANOSECONDS.toMillis(clock.nanos() - startNanos));
  }
}
