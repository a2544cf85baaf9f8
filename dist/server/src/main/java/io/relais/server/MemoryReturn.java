package io.relais.server;

import com.sun.management.HotSpotDiagnosticMXBean;
import io.relais.broker.administration.Administration;
import io.relais.broker.view.BudgetUsage;
import java.lang.management.ManagementFactory;
import java.time.Duration;

/// Returns memory to the operating system after a period of load. The Serial collector returns
/// memory only in a full collection, and an idle program never causes one. So this class triggers a
/// collection when the [CollectionRule] says so. The launcher lets G1 collect periodically instead.
///
/// Owner: its own thread.
final class MemoryReturn {
  private final Administration broker;
  private final CollectionRule rule = new CollectionRule();

  private MemoryReturn(Administration broker) {
    this.broker = broker;
  }

  /// Starts the thread. Interrupt the thread to stop it.
  static Thread start(Administration broker) {
    return Thread.ofPlatform().daemon().name("relais-memory").start(new MemoryReturn(broker)::run);
  }

  private void run() {
    try {
      while (true) {
        Duration cpuBefore = cpu();
        Thread.sleep(CollectionRule.PERIOD);
        boolean leadsCluster = broker.store().isShared() && broker.store().leads();
        if (rule.isDue(
            new CollectionRule.Sample(
                cpu().minus(cpuBefore), used(), clientBytes(), leadsCluster))) {
          if (collectsPeriodically()) {
            return;
          }
          System.gc();
          rule.onCollected(used(), clientBytes());
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /// Loads the management classes, so a node that never grows does not call this.
  private static boolean collectsPeriodically() {
    var jvm = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
    return jvm.getVMOption("UseG1GC").getValue().equals("true")
        && !jvm.getVMOption("G1PeriodicGCInterval").getValue().equals("0");
  }

  private long clientBytes() {
    BudgetUsage held = broker.measurements().budgetUsage();
    return broker.store().sizes().wholeHeapBytes()
        + broker.measurements().clientBytes()
        + held.messages()
        + held.windows();
  }

  private static Duration cpu() {
    return ProcessHandle.current().info().totalCpuDuration().orElse(Duration.ZERO);
  }

  private static long used() {
    Runtime runtime = Runtime.getRuntime();
    return runtime.totalMemory() - runtime.freeMemory();
  }
}
