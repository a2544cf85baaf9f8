package io.relais.node.config;

import io.relais.runtime.settings.Derived;
import io.relais.spi.Key;
import io.relais.spi.Violations;

/// How many threads of each kind a node has.

public record ThreadsConfiguration(
    @Key(value = "Number of event loops. Each serves a share of the connections. 1 to 1024.")
        @Derived("number of processors minus one, but at most 16, and one for each 64 MiB of heap")
        int loops) {
  public ThreadsConfiguration {
    Violations violations = new Violations();
    violations.range("loops", loops, 1, 1024);
    violations.throwIfAny();
  }

  /// Returns the default number of loops. One processor is left for the applier, the garbage
  /// collector and the JIT compiler. On two processors, one loop costs less per message than two
  /// loops that hand messages to each other. The heap size also limits the number, because each
  /// loop has its own buffers and caches, and each pair of loops needs memory for the message
  /// batches that they exchange.
  public static int defaultLoops(int processors, long heapBytes) {
    // Rounded up, because the JVM reports a little less than -Xmx.
    return Math.clamp(Math.min(processors - 1, Math.ceilDiv(heapBytes, 64L << 20)), 1, 16);
  }
}
