package io.relais.broker.client;

import io.relais.broker.access.ByteBudget;
import io.relais.protocol.SubscriptionFilter;
import io.relais.protocol.Topics;

/// Accounts for the memory used by a connection's long names: the filters of a transient session,
/// or topic aliases. Names of normal length are not charged, because their number is limited.
///
/// Owner: the connection's loop. Limits: one byte limit for the connection, and another for all
/// connections of the loop.
public final class LongNames {
  static final int USUAL_BYTES = 128;
  private static final int USUAL_LEVELS = 10;
  private static final int LEVEL_BYTES = 90; // one node of the subscription tree

  private final ByteBudget loopBudget;
  private final long max;
  private long taken;

  public LongNames(ByteBudget loopBudget, long max) {
    this.loopBudget = loopBudget;
    this.max = max;
  }

  public static long bytesOf(SubscriptionFilter filter) {
    int levels = Topics.levels(filter.filter());
    return 2 * bytesOf(filter.text().length()) // stored once as a whole, and once split into levels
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
