package io.relais.node.feature;

import com.sun.management.OperatingSystemMXBean;
import io.relais.runtime.Clock;
import io.relais.runtime.Interval;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.lang.management.MemoryUsage;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/// Measures the heap and CPU usage of the process.
///
/// Owner: one thread.
public final class ProcessLoad {
  private final Clock clock;
  private final List<MemoryPoolMXBean> heapPools =
      ManagementFactory.getMemoryPoolMXBeans().stream()
          .filter(pool -> pool.getType() == MemoryType.HEAP)
          .toList();
  private final OperatingSystemMXBean system =
      (OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();
  private final Interval processorCounts; // counting processors reads several cgroup files
  private double processors;
  private long readNanos;
  private long cpuNanos = -1;

  /// Requires [#isMeasurable].
  public ProcessLoad(Clock clock) {
    this.clock = clock;
    this.processorCounts = new Interval(clock, Duration.ofMinutes(1));
  }

  /// Whether the `jdk.management` module is present. The runtime of an embedding program may lack
  /// it.
  public static boolean isMeasurable() {
    return ModuleLayer.boot().findModule("jdk.management").isPresent();
  }

  /// The heap in use after the last garbage collection. Later garbage does not count.
  public double heapLiveBytes() {
    long live = 0;
    for (MemoryPoolMXBean pool : heapPools) {
      MemoryUsage after = pool.getCollectionUsage();
      live += after == null ? 0 : after.getUsed();
    }
    return (double) live;
  }

  /// Returns the CPU usage since the previous call, or 0 on the first call. The JDK's own figure is
  /// not used, because any caller in the process resets its interval.
  public double cpuPercent() {
    if (processorCounts.tryStart()) {
      processors = Math.min(system.getAvailableProcessors(), CpuQuota.processors(Path.of("/")));
    }
    long now = clock.nanos();
    long used = system.getProcessCpuTime();
    double available = (double) Math.max(1, now - readNanos) * processors;
    double percent = cpuNanos < 0 ? 0 : Math.min(100, 100 * (double) (used - cpuNanos) / available);
    readNanos = now;
    cpuNanos = used;
    return percent;
  }
}
