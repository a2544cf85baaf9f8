package io.relais.broker.client;

import io.relais.broker.access.ByteBudget;
import io.relais.protocol.SubscriptionFilter;
import io.relais.protocol.Topics;

/// Counts the memory for the long names of a connection: the filters of a transient session, or
/// topic aliases. Names of usual length do not count, because their number is limited.
///
/// Owner: the connection's loop. Limits: a number of bytes for the connection, and one for all
/// connections of the loop.
public final class LongNames {
  static final int USUAL_BYTES = 128;
  private static final int USUAL_LEVELS = 10;
  private static final int LEVEL_BYTES = 90; // a node of the tree

  private final ByteBudget ofLoop;
  private final long max;
  private long taken;

  public LongNames(ByteBudget loopBudget, long max) {
    this.ofLoop = loopBudget;
    this.max = max;
  }

  public static long bytesOf(SubscriptionFilter filter) {
    int levels = Topics.levels(filter.filter());
    return 2 * bytesOf(filter.text().length()) // once whole, once in levels
        + (long) LEVEL_BYTES * Math.max(0, levels - USUAL_LEVELS);
  }

  public static long bytesOf(int length) {
    return Math.max(0, length - USUAL_BYTES);
  }

  /// @return false if there is no room. Then nothing changes
  public boolean take(long bytes) {
    if (bytes == 0) {
      return true;
    }
    if (taken + bytes > max || !ofLoop.take(bytes)) {
      return false;
    }
    taken += bytes;
    return true;
  }

  /// Must not return more than was taken.
  public void giveBack(long bytes) {
    long given = Math.min(bytes, taken);
    taken -= given;
    ofLoop.giveBack(given);
  }

  public void giveBackAll() {
    giveBack(taken);
  }
}
