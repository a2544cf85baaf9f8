package io.relais.storage;

import io.relais.protocol.Mount;
import java.util.NavigableMap;
import java.util.TreeMap;

/// Updates the usage counters ([MountUsage]) of the affected tenant when sessions, queues or
/// messages in the store change.
///
/// Owner: the applier.
final class MountUsages {
  final NavigableMap<String, MountUsage> byPrefix = new TreeMap<>();

  void onSession(StoredSession session, boolean exists) {
    MountUsage usage =
        session.clientId.startsWith(Mount.RESERVED) ? Mount.find(byPrefix, session.clientId) : null;
    if (usage != null) {
      usage.updateSession(session, exists);
    }
  }

  void onQueue(SharedQueue group) {
    MountUsage usage = Mount.find(byPrefix, group.filter.filter());
    if (usage != null) {
      group.queue.countFor(usage, false);
      if (group.isNamed()) {
        usage.namedQueues.add(group.filter.text());
      }
    }
  }

  void onQueueDeleted(SharedQueue group) {
    MountUsage usage = Mount.find(byPrefix, group.filter.filter());
    if (usage != null) {
      usage.namedQueues.remove(group.filter.text());
    }
  }

  /// Records a change in the size of the retained or delayed messages on a topic.
  void onBytes(String topic, long deltaBytes) {
    MountUsage usage = Mount.find(byPrefix, topic);
    if (usage != null) {
      usage.add(deltaBytes, false);
    }
  }
}
