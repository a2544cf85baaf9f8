package io.relais.admin.monitor;

import io.relais.storage.KeptState;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/// Estimates how long the first message of each queue has waited. Queue entries have no timestamp,
/// so whenever this class samples the queues, it records a mark: the current time together with the
/// queue's next sequence number. A message's age is counted from the first mark after it was
/// queued.
///
/// Owner: guarded by this object's lock. Limits: [#MARKS_MAX] marks per queue. Beyond that,
/// neighboring marks are merged and keep the earlier time, which rounds ages up.
final class QueueAges {
  private static final int MARKS_MAX = 128;

  /// Records that the entries with a sequence number less than `below` had been queued by the time
  /// `seconds`.
  private record Mark(long below, long seconds) {}

  private Map<Long, List<Mark>> byQueue = Map.of();

  synchronized void see(List<KeptState.Depth> queues, long seconds) {
    Map<Long, List<Mark>> next = new HashMap<>();
    for (KeptState.Depth queue : queues) {
      if (queue.messages() > 0) {
        List<Mark> marks = byQueue.getOrDefault(queue.id(), new ArrayList<>());
        marks.removeIf(mark -> mark.below <= queue.head());
        if (marks.isEmpty() || marks.getLast().below < queue.next()) {
          marks.add(new Mark(queue.next(), seconds));
        }
        if (marks.size() > MARKS_MAX) {
          joinClosest(marks);
        }
        next.put(queue.id(), marks);
      }
    }
    byQueue = next;
  }

  private static void joinClosest(List<Mark> marks) {
    int at =
        IntStream.range(0, marks.size() - 2)
            .boxed()
            .min(Comparator.comparingLong(i -> marks.get(i + 2).seconds - marks.get(i).seconds))
            .orElseThrow();
    marks.set(at, new Mark(marks.remove(at + 1).below, marks.get(at).seconds));
  }

  synchronized long age(long queue, long seconds) {
    List<Mark> marks = byQueue.get(queue);
    return marks == null ? 0 : seconds - marks.getFirst().seconds;
  }
}
