package io.relais.node.feature;

import io.relais.api.SinkCheck;
import io.relais.runtime.Clock;
import java.io.IOException;
import java.util.concurrent.TimeUnit;

/// Tests whether a sink, bridge, webhook or other configuration entry works. The dashboard's Test
/// button runs it.
public interface Probe {
  /// @return a description of what responded
  /// @throws IOException with a description of the problem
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
