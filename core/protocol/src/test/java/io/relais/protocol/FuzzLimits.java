package io.relais.protocol;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.util.function.LongSupplier;

/// Runs a [FuzzTarget], and fails if the target uses more memory or time than the size of its input
/// justifies.
///
/// The memory limit counts all allocations, including garbage. The time limit counts the thread's
/// CPU time, so a busy machine does not cause false findings.
final class FuzzLimits {
  private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();
  private static final Limit ALLOCATION =
      new Limit("bytes of memory", THREADS::getCurrentThreadAllocatedBytes, 32 << 20, 2_048);

  /// The allocation limit under Jazzer, whose instrumentation allocates up to fifty times as much
  /// as the parser itself.
  private static final Limit INSTRUMENTED_ALLOCATION =
      new Limit("bytes of memory", THREADS::getCurrentThreadAllocatedBytes, 32 << 20, 50_000);

  private static final Limit TIME =
      new Limit("ns of CPU time", THREADS::getCurrentThreadCpuTime, 1_000_000_000, 20_000);

  private record Limit(String unit, LongSupplier meter, long fixed, long perInputByte) {}

  private FuzzLimits() {}

  /// Runs a seed or a saved failing input. Only the memory limit applies, so that a slow machine
  /// cannot fail the test.
  static void replay(FuzzTarget target, byte[] input) throws Exception {
    run(target, FuzzInputs.expanded(input), ALLOCATION);
  }

  static void search(FuzzTarget target, byte[] input) throws Exception {
    run(target, FuzzInputs.expanded(input), INSTRUMENTED_ALLOCATION, TIME);
  }

  private static void run(FuzzTarget target, byte[] input, Limit... limits) throws Exception {
    // The first run may exceed a limit just by loading classes, so fail only if a second run
    // exceeds a limit too.
    if (!excess(target, input, limits).isEmpty()) {
      String excess = excess(target, input, limits);
      if (!excess.isEmpty()) {
        throw new AssertionError("An input of " + input.length + " bytes" + excess);
      }
    }
  }

  /// Runs the target once and describes the first limit that it exceeded. Returns an empty string
  /// if the target stayed within all limits.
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
