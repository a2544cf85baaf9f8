package io.relais.cli.bench;

/// Tracks one publisher's messages at a receiver, and classifies each as new, duplicate or out of
/// order.
///
/// Every sequence number below `base` has arrived or is no longer tracked. Messages that arrived
/// after a gap are marked in a circular bit set, which grows up to [#WINDOW] bits. Older missing
/// messages are only counted, and their sequence numbers are forgotten. If one of them arrives
/// late, it cannot be distinguished from a duplicate. So a message below `base` counts as new while
/// that count is above zero.
///
/// Owner: the subscriber's loop.
final class Flow {
  static final int WINDOW = 1 << 16;

  enum Arrival {
    NEW,
    /// A new message that arrived after one with a higher sequence number.
    REORDERED,
    DUPLICATE,
    /// A message that was sent before the measurement began, during the warm-up.
    NOT_COUNTED
  }

  private final long first;
  private long base;
  private long highest;
  private long[] ring = new long[1];
  private long ahead;
  private long distinct;
  private long duplicates;
  private long reordered;
  private long givenUp;

  /// @param first the first sequence number that is measured
  Flow(long first) {
    this.first = first;
    base = first;
    highest = first - 1;
  }

  Arrival onMessage(long sequence) {
    if (sequence < first) {
      return Arrival.NOT_COUNTED;
    }
    if (!isNew(sequence)) {
      duplicates++;
      return Arrival.DUPLICATE;
    }
    distinct++;
    if (sequence < highest) {
      reordered++;
      return Arrival.REORDERED;
    }
    highest = sequence;
    return Arrival.NEW;
  }

  private boolean isNew(long sequence) {
    if (sequence < base) {
      if (givenUp == 0) {
        return false;
      }
      givenUp--;
      return true;
    }
    if (sequence == base && ahead == 0) {
      base++;
      return true;
    }
    if (sequence - base >= WINDOW) {
      giveUpTo(sequence - WINDOW + 1);
    }
    growTo(sequence - base);
    if (isMarked(sequence)) {
      return false;
    }
    flip(sequence);
    ahead++;
    settle();
    return true;
  }

  private void giveUpTo(long newBase) {
    if (newBase - base >= WINDOW) {
      givenUp += newBase - base - ahead;
      ring = new long[ring.length];
      ahead = 0;
      base = newBase;
      return;
    }
    while (base < newBase) {
      if (ahead > 0 && isMarked(base)) {
        flip(base);
        ahead--;
      } else {
        givenUp++;
      }
      base++;
    }
    settle();
  }

  /// Advances `base` past the consecutive messages that have already arrived.
  private void settle() {
    while (ahead > 0 && isMarked(base)) {
      flip(base);
      ahead--;
      base++;
    }
  }

  private void growTo(long distance) {
    if (distance < size()) {
      return;
    }
    long[] old = ring;
    int oldBits = (int) size();
    ring = new long[Math.max(1, Integer.highestOneBit((int) distance) * 2 / Long.SIZE)];
    for (long s = base; ahead > 0 && s < base + oldBits; s++) {
      int bit = (int) (s & (oldBits - 1));
      if ((old[bit >> 6] & 1L << bit) != 0) {
        flip(s);
      }
    }
  }

  private long size() {
    return (long) ring.length * Long.SIZE;
  }

  private boolean isMarked(long sequence) {
    int bit = (int) (sequence & (size() - 1));
    return (ring[bit >> 6] & 1L << bit) != 0;
  }

  private void flip(long sequence) {
    int bit = (int) (sequence & (size() - 1));
    ring[bit >> 6] ^= 1L << bit;
  }

  /// Returns the number of messages received, excluding duplicates.
  long distinct() {
    return distinct;
  }

  long duplicates() {
    return duplicates;
  }

  long reordered() {
    return reordered;
  }

  /// Returns the number of missing messages between the first sequence number and the highest one
  /// received. More may have been lost at the end, which can only be detected by knowing what was
  /// sent.
  long gaps() {
    return highest - first + 1 - distinct;
  }
}
