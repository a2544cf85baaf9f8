package io.relais.server;

import java.time.Duration;

/// Decides when a full garbage collection would return enough memory to be worth its pause.
///
/// Owner: the thread of [MemoryReturn], which calls [#isDue] once per [#PERIOD].
final class CollectionRule {
  static final Duration PERIOD = Duration.ofSeconds(10);

  private static final Duration QUIET_CPU_MAX = PERIOD.dividedBy(20);
  private static final long GAIN_BYTES_MIN = 32L << 20;
  private static final long LIVE_BYTES_MAX = 256L << 20;

  /// The pause of a cluster's leader must stay far below the election timeout.
  private static final long LEADER_LIVE_BYTES_MAX = 96L << 20;

  private static final int GAP_PERIODS_MIN = 3;
  private static final int GAP_PERIODS_MAX = 96;

  /// How long a measurement of much live data prevents collections, except on a leader.
  private static final long MEASUREMENT_PERIODS = Duration.ofHours(6).dividedBy(PERIOD);

  /// @param cpu the CPU time of the process during the last period
  /// @param clientBytes an estimate of the heap that clients, sessions and messages need now
  record Sample(Duration cpu, long usedBytes, long clientBytes, boolean leadsCluster) {}

  private long usedAfter;
  private long clientBytesAfter;
  private int gapPeriods = GAP_PERIODS_MIN;
  private long periodsSince = 4 * GAP_PERIODS_MAX;

  boolean isDue(Sample now) {
    periodsSince++;
    if (now.usedBytes < usedAfter) { // The JVM has collected by itself.
      usedAfter = now.usedBytes;
      clientBytesAfter = now.clientBytes;
    }
    if (now.cpu.compareTo(QUIET_CPU_MAX) >= 0 || periodsSince < gapPeriods) {
      return false;
    }
    // The node's own data, such as that of plugins, was measured at the last collection.
    long live = Math.max(0, usedAfter - clientBytesAfter) + now.clientBytes;
    if (live >= (now.leadsCluster ? LEADER_LIVE_BYTES_MAX : LIVE_BYTES_MAX)) {
      return !now.leadsCluster
          && periodsSince >= MEASUREMENT_PERIODS
          && now.clientBytes < LIVE_BYTES_MAX / 2;
    }
    boolean haveClientsLeft = clientBytesAfter - now.clientBytes > GAIN_BYTES_MIN;
    return haveClientsLeft || now.usedBytes - usedAfter > GAIN_BYTES_MIN;
  }

  /// Doubles the time until the next collection if the heap has filled again soon after the last.
  void onCollected(long usedBytes, long clientBytes) {
    boolean wasSoon = periodsSince < GAP_PERIODS_MAX + gapPeriods;
    gapPeriods = wasSoon ? Math.min(2 * gapPeriods, GAP_PERIODS_MAX) : GAP_PERIODS_MIN;
    periodsSince = 0;
    usedAfter = usedBytes;
    clientBytesAfter = clientBytes;
  }
}
