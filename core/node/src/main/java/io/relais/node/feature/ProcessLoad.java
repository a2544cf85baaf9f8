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

/// What the process uses of its heap and its processors.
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
  private final Interval processorCounts; // counting them reads several files of the cgroup
  private double processors;
  private long readNanos;
  private long cpuNanos = -1;

  /// Requires [#isMeasurable].
  public ProcessLoad(Clock clock) {
    this.clock = clock;
    this.processorCounts = new Interval(clock, Duration.ofMinutes(1));
  }

  /// The runtime of a program that embeds a node may lack the module.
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

  /// Since the last call; 0 at the first. The JDK's own figure would be since the call of anybody.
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
