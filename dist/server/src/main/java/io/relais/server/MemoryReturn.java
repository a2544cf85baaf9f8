package io.relais.server;

import io.relais.broker.Administration;
import io.relais.broker.Measurements;
import io.relais.broker.count.Counter;
import io.relais.storage.StateSizes;
import java.util.concurrent.TimeUnit;

/// Returns memory to the operating system after a period of load. The garbage collector returns
/// memory only in a full collection, and an idle program never causes one. So this class triggers a
/// collection as soon as the node is quiet again.
///
/// Owner: its own thread. Limits: it collects at most once every [#PERIOD_SECONDS] seconds, only if
/// there is almost no traffic, and only if heap use has grown by more than [#GROWN_BYTES_MIN] since
/// its last collection. It does not collect if the live data exceeds [#LIVE_BYTES_MAX], because the
/// pause would be too long.
final class MemoryReturn {
  private static final int PERIOD_SECONDS = 10;
  private static final long QUIET_PACKETS_MAX = 5_000; // per period
  private static final long GROWN_BYTES_MIN = 32L << 20;
  private static final long LIVE_BYTES_MAX = 256L << 20;
  private static final long CONNECTION_BYTES = 3_000;

  private final Measurements measurements;
  private final StateSizes stored;
  private long packetsBefore;
  private long usedAfter;

  private MemoryReturn(Administration broker) {
    this.measurements = broker.measurements();
    this.stored = broker.store().sizes();
  }

  /// Starts the thread. Interrupt the thread to stop it.
  static Thread start(Administration broker) {
    return Thread.ofPlatform().daemon().name("relais-memory").start(new MemoryReturn(broker)::run);
  }

  private void run() {
    try {
      while (true) {
        TimeUnit.SECONDS.sleep(PERIOD_SECONDS);
        poll();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void poll() {
    long packets =
        measurements.count(Counter.PACKETS_RECEIVED) + measurements.count(Counter.PACKETS_SENT);
    boolean quiet = packets - packetsBefore < QUIET_PACKETS_MAX;
    packetsBefore = packets;
    long clientBytes = stored.heapBytes() + measurements.connections() * CONNECTION_BYTES;
    if (quiet
        && used() - usedAfter > GROWN_BYTES_MIN
        && Math.max(usedAfter, clientBytes) < LIVE_BYTES_MAX) {
      System.gc();
      usedAfter = used();
    }
  }

  private static long used() {
    Runtime runtime = Runtime.getRuntime();
    return runtime.totalMemory() - runtime.freeMemory();
  }
}
