package io.relais.admin.monitor;

import io.relais.node.feature.QueueAge;
import io.relais.storage.KeptState;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// The [QueueAge] of each queue that has metrics.
///
/// Owner: guarded by this object's lock.
final class QueueAges {
  private Map<Long, QueueAge> byQueue = Map.of();

  synchronized void see(List<KeptState.Depth> queues, long seconds) {
    Map<Long, QueueAge> next = new HashMap<>();
    for (KeptState.Depth queue : queues) {
      if (queue.messages() > 0) {
        QueueAge age = byQueue.getOrDefault(queue.id(), new QueueAge());
        age.see(queue.head(), queue.next(), seconds);
        next.put(queue.id(), age);
      }
    }
    byQueue = next;
  }

  synchronized long age(long queue, long seconds) {
    QueueAge age = byQueue.get(queue);
    return age == null ? 0 : age.seconds(seconds);
  }
}
