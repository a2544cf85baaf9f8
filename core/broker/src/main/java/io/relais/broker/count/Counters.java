package io.relais.broker.count;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;

/// The counter values of one thread. Only that thread updates them, so it needs no lock or atomic
/// operation. Any thread may read them, and sees a recent value.
///
/// Owner: a loop, or the applier.
public final class Counters {
  private static final VarHandle VALUES = MethodHandles.arrayElementVarHandle(long[].class);
  // unused slots at both ends of the array, to avoid false sharing with neighbouring objects
  private static final int PADDING = 16;

  private final long[] values = new long[Counter.ALL.length + 2 * PADDING];

  public void add(Counter counter, long n) {
    // Use a plain write, because `setOpaque` would force the JIT compiler to reload every field
    // afterwards. Other threads see the value after this thread's next volatile write, which comes
    // at the latest when this thread goes idle.
    values[PADDING + counter.ordinal()] += n;
  }

  public void increment(Counter counter) {
    add(counter, 1);
  }

  public long get(Counter counter) {
    return (long) VALUES.getOpaque(values, PADDING + counter.ordinal());
  }
}
