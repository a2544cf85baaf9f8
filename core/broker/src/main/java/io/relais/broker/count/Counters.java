package io.relais.broker.count;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;

/// The counter values of one thread. Only that thread updates them, so it needs no lock or atomic
/// operation. Any thread may read them, and sees a recent value.
///
/// Owner: a loop, or the applier.
public final class Counters {
  private static final VarHandle VALUES = MethodHandles.arrayElementVarHandle(long[].class);
  private static final int PADDING = 16; // keeps neighbouring objects on other cache lines

  private final long[] values = new long[Counter.ALL.length + 2 * PADDING];

  public void add(Counter counter, long n) {
    // An opaque write would force the compiler to reload every field afterwards. This plain write
    // becomes visible with the owner's next volatile write, which happens before the owner waits.
    values[PADDING + counter.ordinal()] += n;
  }

  public void increment(Counter counter) {
    add(counter, 1);
  }

  public long get(Counter counter) {
    return (long) VALUES.getOpaque(values, PADDING + counter.ordinal());
  }
}
