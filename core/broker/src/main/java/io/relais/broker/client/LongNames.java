package io.relais.broker.client;

import io.relais.broker.access.ByteBudget;
import io.relais.protocol.SubscriptionFilter;
import io.relais.protocol.Topics;

/// Limits the memory that a connection uses for unusually long names: the topic filters of a clean
/// session, or the topics behind its topic aliases. Only the part of a name beyond [#USUAL_BYTES]
/// bytes or [#USUAL_LEVELS] levels counts. Shorter names need no accounting, because other limits
/// cap their number.
///
/// Owner: the connection's loop. Limits: one byte limit for the connection, and another for all
/// connections of the node.
public final class LongNames {
  static final int USUAL_BYTES = 128;
  private static final int USUAL_LEVELS = 10;
  // memory per filter level: one node of the subscription tree
  private static final int LEVEL_BYTES = 90;

  private final ByteBudget loopBudget;
  private final long max;
  private long taken;

  public LongNames(ByteBudget loopBudget, long max) {
    this.loopBudget = loopBudget;
    this.max = max;
  }

  public static long bytesOf(SubscriptionFilter filter) {
    int levels = Topics.levels(filter.filter());
    // twice, because the filter is stored whole and also split into levels
    return 2 * bytesOf(filter.text().length())
        + (long) LEVEL_BYTES * Math.max(0, levels - USUAL_LEVELS);
  }

  public static long bytesOf(int length) {
    return Math.max(0, length - USUAL_BYTES);
  }

  /// @return false if there is no room, in which case nothing is taken
  public boolean take(long bytes) {
    if (bytes == 0) {
      return true;
    }
    if (taken + bytes > max || !loopBudget.take(bytes)) {
      return false;
    }
    taken += bytes;
    return true;
  }

  /// Returns bytes to the budget, but never more than were taken.
  public void giveBack(long bytes) {
    long given = Math.min(bytes, taken);
    taken -= given;
    loopBudget.giveBack(given);
  }

  public void giveBackAll() {
    giveBack(taken);
  }
}
