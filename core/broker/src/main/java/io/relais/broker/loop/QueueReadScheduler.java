package io.relais.broker.loop;

import java.util.ArrayDeque;
import java.util.function.IntSupplier;

/// Lets the sessions of a loop take turns to read their queues, one page at a time. So the pages
/// need little memory even if many clients return at once, and the garbage collector rarely has to
/// copy them.
///
/// Owner: the loop. Limits: at most about [#ENTRIES_MAX] entries are requested at a time. Each page
/// counts as at least [#PAGE_MIN] entries, because a single message can be large.
public final class QueueReadScheduler {
  static final int ENTRIES_MAX = 2048;
  static final int PAGE_MIN = 16;

  private final ArrayDeque<IntSupplier> waiting = new ArrayDeque<>();
  private int requested; // entries

  /// Calls `read` when it is the session's turn, which may be now.
  ///
  /// @param read requests a page and returns the number of entries requested; 0: it did not request
  ///   any
  public void await(IntSupplier read) {
    waiting.add(read);
    next();
  }

  /// Called when a page has arrived.
  ///
  /// @param entries the number of entries that were requested
  public void end(int entries) {
    requested -= Math.max(PAGE_MIN, entries);
    next();
  }

  private void next() {
    while (requested < ENTRIES_MAX && !waiting.isEmpty()) {
      int entries = waiting.remove().getAsInt();
      requested += entries == 0 ? 0 : Math.max(PAGE_MIN, entries);
    }
  }
}
