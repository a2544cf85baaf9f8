package io.relais.cli.bench;

/// The due time of each message, fixed before the first message is sent. Message `index` of the run
/// belongs to publisher `index % publishers` and has the sequence number `index / publishers`. This
/// spreads the load evenly, and a due time can be computed from the publisher and sequence number
/// instead of being stored.
///
/// @param rate the total messages per second of all publishers, 1 to 10,000,000
/// @param warmUp the number of initial messages, which are not measured
/// @param measured the number of measured messages after the warm-up
record Schedule(long rate, int publishers, long warmUp, long measured) {
  private static final long SECOND_NANOS = 1_000_000_000;

  Schedule {
    if (rate < 1 || rate > 10_000_000 || publishers < 1 || warmUp < 0 || measured < 0) {
      throw new IllegalArgumentException(
          "no schedule for rate %d, %d publishers, %d and %d messages"
              .formatted(rate, publishers, warmUp, measured));
    }
  }

  /// Creates a schedule with exactly one event for each of `clients` clients.
  static Schedule once(long rate, int clients) {
    return new Schedule(rate, clients, 0, clients);
  }

  /// Returns the total number of messages, including the warm-up.
  long total() {
    return warmUp + measured;
  }

  /// Returns a message's due time relative to the start. Whole seconds and the remainder are
  /// computed separately, because a single multiplication would overflow.
  long dueNanos(long index) {
    return index / rate * SECOND_NANOS + index % rate * SECOND_NANOS / rate;
  }

  long dueNanos(int publisher, long sequence) {
    return dueNanos(index(publisher, sequence));
  }

  long index(int publisher, long sequence) {
    return sequence * publishers + publisher;
  }

  /// Returns the number of messages of one publisher. Its sequence numbers run from 0 to this
  /// number minus 1.
  long count(int publisher) {
    return before(publisher, total());
  }

  /// Returns the publisher's first sequence number after the warm-up.
  long firstMeasured(int publisher) {
    return before(publisher, warmUp);
  }

  /// Returns how many of the publisher's messages have an index below `index`.
  private long before(int publisher, long index) {
    return index <= publisher ? 0 : (index - publisher - 1) / publishers + 1;
  }

  /// Returns the due time of the last message, relative to the start.
  long lengthNanos() {
    return total() == 0 ? 0 : dueNanos(total() - 1);
  }
}
