package io.relais.cli.bench;

/// Iterates over one event loop's scheduled messages or connection attempts, in order of due time.
/// It never waits for a client and never skips an item. After a stall, it emits all items that
/// became due in the meantime, with their original due times.
///
/// Owner: the loop.
final class Pace {
  /// The maximum number of scheduled items that one call to [#advance] emits, so that an event loop
  /// that is behind schedule still reads from its sockets.
  private static final int TURN_MAX = 1_000;

  /// Called for each scheduled message or connection attempt when it is due.
  interface Sink {
    void onDue(int publisher, long sequence, long dueNanos);
  }

  private final Schedule schedule;
  private final int step;
  private final int first;
  private int publisher;
  private long sequence;

  /// Creates an iterator over the scheduled items of the publishers numbered `first`, `first +
  /// step`, `first + 2 * step` and so on.
  Pace(Schedule schedule, int first, int step) {
    this.schedule = schedule;
    this.first = first;
    this.step = step;
    publisher = first;
  }

  /// Passes the scheduled items that are due to `sink`, at most [#TURN_MAX] per call.
  ///
  /// @param elapsedNanos the time since the start of the schedule
  /// @return the due time of the next item relative to the start, or -1 if there are no more items.
  ///   The time is at or before `elapsedNanos` if the limit per call was reached
  long advance(long elapsedNanos, Sink sink) {
    for (int n = 0; !isOver(); n++) {
      long due = schedule.dueNanos(publisher, sequence);
      if (due > elapsedNanos || n == TURN_MAX) {
        return due;
      }
      sink.onDue(publisher, sequence, due);
      publisher += step;
      if (publisher >= schedule.publishers()) {
        publisher = first;
        sequence++;
      }
    }
    return -1;
  }

  private boolean isOver() {
    return first >= schedule.publishers()
        || schedule.index(publisher, sequence) >= schedule.total();
  }
}
