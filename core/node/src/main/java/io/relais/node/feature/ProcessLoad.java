package io.relais.node.feature;

import com.sun.management.OperatingSystemMXBean;
import io.relais.runtime.Clock;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.lang.management.MemoryUsage;

/// What the process uses of its heap and its processors.
///
/// Owner: one thread.
public final class ProcessLoad {
  private final Clock clock;
  private long readNanos;
  private long cpuNanos = -1;

  public ProcessLoad(Clock clock) {
    this.clock = clock;
  }

  /// The runtime of a program that embeds a node may lack the module.
  public static boolean isMeasurable() {
    return ModuleLayer.boot().findModule("jdk.management").isPresent();
  }

  /// The heap in use after the last garbage collection. Later garbage does not count.
  public static double heapLiveBytes() {
    long live = 0;
    for (MemoryPoolMXBean pool : ManagementFactory.getMemoryPoolMXBeans()) {
      MemoryUsage after = pool.getType() == MemoryType.HEAP ? pool.getCollectionUsage() : null;
      live += after == null ? 0 : after.getUsed();
    }
    return (double) live;
  }

  /// Since the last call; 0 at the first. The JDK's own figure would be since the call of anybody.
  public double cpuPercent() {
    if (!(ManagementFactory.getOperatingSystemMXBean() instanceof OperatingSystemMXBean system)) {
      return 0;
    }
    long now = clock.nanos();
    long used = system.getProcessCpuTime();
    double available = (double) Math.max(1, now - readNanos) * system.getAvailableProcessors();
    double percent = cpuNanos < 0 ? 0 : Math.min(100, 100 * (double) (used - cpuNanos) / available);
    readNanos = now;
    cpuNanos = used;
    return percent;
  }
}
