package io.relais.node.feature;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;

/// Estimates how long the first message of a queue has waited. Queue entries have no timestamp, so
/// whenever this class sees the queue, it records a mark: the current time together with the
/// queue's next sequence number. A message's age is counted from the first mark after it was
/// queued.
///
/// Owner: one thread at a time. Limits: [#MARKS_MAX] marks. Beyond that, neighboring marks are
/// merged and keep the earlier time, which rounds ages up.
public final class QueueAge {
  private static final int MARKS_MAX = 128;

  /// Records that the entries with a sequence number less than `below` had been queued by the time
  /// `seconds`.
  private record Mark(long below, long seconds) {}

  private final List<Mark> marks = new ArrayList<>();

  /// Records the state of a queue that is not empty.
  public void see(long head, long next, long seconds) {
    marks.removeIf(mark -> mark.below <= head);
    if (marks.isEmpty() || marks.getLast().below < next) {
      marks.add(new Mark(next, seconds));
    }
    if (marks.size() > MARKS_MAX) {
      joinClosest();
    }
  }

  private void joinClosest() {
    int at =
        IntStream.range(0, marks.size() - 2)
            .boxed()
            .min(Comparator.comparingLong(i -> marks.get(i + 2).seconds - marks.get(i).seconds))
            .orElseThrow();
    marks.set(at, new Mark(marks.remove(at + 1).below, marks.get(at).seconds));
  }

  /// The age of the first message at the time `nowSeconds`.
  public long seconds(long nowSeconds) {
    return marks.isEmpty() ? 0 : nowSeconds - marks.getFirst().seconds;
  }
}
