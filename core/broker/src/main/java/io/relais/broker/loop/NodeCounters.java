package io.relais.broker.loop;

import io.relais.broker.count.Counter;
import io.relais.broker.count.Counters;
import java.util.List;

/// The counters of the whole node, summed over all loops and the applier.
///
/// Owner: any thread.
public record NodeCounters(List<Loop> loops, Counters applier) {
  public long sum(Counter counter) {
    long sum = applier.get(counter);
    for (Loop loop : loops) {
      sum += loop.counters().get(counter);
    }
    return sum;
  }

  /// The number of dropped messages, for all reasons.
  public long drops() {
    long sum = 0;
    for (Counter counter : Counter.ALL) {
      sum += Counter.isDrop(counter) ? sum(counter) : 0;
    }
    return sum;
  }
}
