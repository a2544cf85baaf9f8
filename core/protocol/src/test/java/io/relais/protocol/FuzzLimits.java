package io.relais.protocol;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.util.function.LongSupplier;

/// Runs a [FuzzTarget], and fails if it needs more than the size of its input explains.
///
/// Allocation counts garbage too. Time is that of the thread on a CPU, so a busy machine causes no
/// findings.
final class FuzzLimits {
  private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();
  private static final Limit ALLOCATION =
      new Limit("bytes of memory", THREADS::getCurrentThreadAllocatedBytes, 32 << 20, 2_048);

  /// Jazzer's hooks allocate too: up to fifty times as much as the parser.
  private static final Limit WATCHED_ALLOCATION =
      new Limit("bytes of memory", THREADS::getCurrentThreadAllocatedBytes, 32 << 20, 50_000);

  private static final Limit TIME =
      new Limit("ns of CPU time", THREADS::getCurrentThreadCpuTime, 1_000_000_000, 20_000);

  private record Limit(String unit, LongSupplier meter, long fixed, long perInputByte) {}

  private FuzzLimits() {}

  /// Without the limit for time: no test fails because something was slow.
  static void replay(FuzzTarget target, byte[] input) throws Exception {
    run(target, FuzzInputs.expanded(input), ALLOCATION);
  }

  static void search(FuzzTarget target, byte[] input) throws Exception {
    run(target, FuzzInputs.expanded(input), WATCHED_ALLOCATION, TIME);
  }

  private static void run(FuzzTarget target, byte[] input, Limit... limits) throws Exception {
    // The first attempt may have loaded classes, so only the second one counts.
    if (!excess(target, input, limits).isEmpty()) {
      String excess = excess(target, input, limits);
      if (!excess.isEmpty()) {
        throw new AssertionError("An input of " + input.length + " bytes" + excess);
      }
    }
  }

  /// @return empty if the target stays within all limits
  private static String excess(FuzzTarget target, byte[] input, Limit[] limits) throws Exception {
    long[] before = new long[limits.length];
    for (int i = 0; i < limits.length; i++) {
      before[i] = limits[i].meter.getAsLong();
    }
    target.parse(input.clone());
    for (int i = 0; i < limits.length; i++) {
      long used = limits[i].meter.getAsLong() - before[i];
      long allowed = limits[i].fixed + limits[i].perInputByte * input.length;
      if (used > allowed) {
        return " took %,d %s, but may take %,d".formatted(used, limits[i].unit, allowed);
      }
    }
    return "";
  }
}
