package io.relais.broker.count;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;

/// The counts of one thread. Only this thread adds, so it needs no lock and no atomic operation.
/// Any thread may read, and sees a recent value.
///
/// Owner: a loop, or the applier.
public final class Counters {
  private static final VarHandle VALUES = MethodHandles.arrayElementVarHandle(long[].class);
  private static final int PADDING = 16; // keeps neighbours on other cache lines

  private final long[] values = new long[Counter.ALL.length + 2 * PADDING];

  public void add(Counter counter, long n) {
    // An opaque write would make the compiler reload every field after it. The owner publishes this
    // plain write with its next volatile one, before it waits.
    values[PADDING + counter.ordinal()] += n;
  }

  public void increment(Counter counter) {
    add(counter, 1);
  }

  public long get(Counter counter) {
    return (long) VALUES.getOpaque(values, PADDING + counter.ordinal());
  }
}
