package io.relais.storage;

import io.relais.protocol.Mount;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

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

  /// Returns the tenant that has all filters of a feature's backlog, or null. The streams of data
  /// rules and for replay serve the operator, so they must not use up a tenant's quota.
  @Nullable MountUsage tenantOf(StoredStream stream) {
    if (!stream.isOfFeature()) {
      return null;
    }
    List<@Nullable MountUsage> tenants = new ArrayList<>();
    stream.filter.lines().forEach(filter -> tenants.add(Mount.find(byPrefix, filter)));
    return tenants.stream().distinct().count() == 1 ? tenants.getFirst() : null;
  }

  /// Records a change in the size of the retained or delayed messages on a topic.
  void onBytes(String topic, long deltaBytes) {
    MountUsage usage = Mount.find(byPrefix, topic);
    if (usage != null) {
      usage.add(deltaBytes, false);
    }
  }
}
