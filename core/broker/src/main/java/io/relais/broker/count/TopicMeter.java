package io.relais.broker.count;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;

/// Counts the messages whose topics match a filter. Each loop has its own row of counters, so
/// counting needs no lock.
///
/// Owner: each row belongs to one loop, and the last row to the applier. Any thread may read.
public final class TopicMeter {
  private static final VarHandle VALUES = MethodHandles.arrayElementVarHandle(long[].class);
  private static final int BYTES_IN = 6;
  private static final int BYTES_OUT = 7;
  private static final int DROPPED = 8;
  private static final int KINDS = 9;
  // array slots per thread, padded so that threads do not share a cache line
  private static final int ROW = 32;

  /// A snapshot of the counts.
  ///
  /// @param in the number of published messages, indexed by QoS
  /// @param out the number of messages sent, indexed by the QoS of the delivery, and counted once
  ///   per subscriber
  /// @param dropped the number of drops, counted once per subscriber, or just once if a message was
  ///   dropped for all subscribers
  /// @param bytesIn the payload bytes of the published messages
  public record Counts(long[] in, long[] out, long dropped, long bytesIn, long bytesOut) {
    public long messagesIn() {
      return in[0] + in[1] + in[2];
    }

    public long messagesOut() {
      return out[0] + out[1] + out[2];
    }
  }

  private final String filter;
  private final int rows;
  private final long[] values;

  /// @param loops the number of loops. Each loop gets its own row of counters, and so does the
  ///   applier
  public TopicMeter(String filter, int loops) {
    this.filter = filter;
    this.rows = loops + 1;
    this.values = new long[(rows + 1) * ROW];
  }

  public String filter() {
    return filter;
  }

  public void in(int row, int qos, int bytes) {
    add(row, qos, 1);
    add(row, BYTES_IN, bytes);
  }

  public void out(int row, int qos, int bytes) {
    add(row, 3 + qos, 1);
    add(row, BYTES_OUT, bytes);
  }

  public void dropped(int row) {
    add(row, DROPPED, 1);
  }

  private void add(int row, int kind, long n) {
    int at = (row + 1) * ROW - KINDS + kind;
    VALUES.setOpaque(values, at, values[at] + n);
  }

  public Counts counts() {
    long[] sums = new long[KINDS];
    for (int row = 0; row < rows; row++) {
      for (int kind = 0; kind < KINDS; kind++) {
        sums[kind] += (long) VALUES.getOpaque(values, (row + 1) * ROW - KINDS + kind);
      }
    }
    return new Counts(
        new long[] {sums[0], sums[1], sums[2]},
        new long[] {sums[3], sums[4], sums[5]},
        sums[DROPPED],
        sums[BYTES_IN],
        sums[BYTES_OUT]);
  }
}
