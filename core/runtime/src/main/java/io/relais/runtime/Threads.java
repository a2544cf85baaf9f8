package io.relais.runtime;

import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/// Creates threads for work that mostly blocks.
public final class Threads {
  private Threads() {}

  /// Returns a builder for virtual threads on Java 24 and later, and for platform threads
  /// otherwise. Before Java 24, a virtual thread that blocks in `synchronized` pins its carrier
  /// thread, and a few such threads would stall the node and the application that embeds it.
  public static Thread.Builder light() {
    return Runtime.version().feature() >= 24
        ? Thread.ofVirtual()
        : Thread.ofPlatform().daemon().name("relais-task");
  }

  public static ExecutorService onePerTask() {
    return Executors.newThreadPerTaskExecutor(light().factory());
  }
}
