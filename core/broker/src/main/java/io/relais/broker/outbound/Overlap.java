package io.relais.broker.outbound;

import io.relais.broker.routing.Delivery;
import io.relais.broker.routing.Subscription;
import io.relais.storage.QueueEntry;

/// Merges the options of several subscriptions of one session that all match the current message,
/// so that the session gets a single copy of the message.
///
/// Owner: the session's loop.
final class Overlap {
  private int qos;
  private boolean retainAsPublished;
  private int[] ids = QueueEntry.NO_IDS;
  private int idCount;

  Overlap beginWith(Subscription first) {
    qos = first.qos;
    retainAsPublished = first.retainAsPublished;
    ids = first.ids;
    idCount = ids.length;
    return this;
  }

  void add(Subscription other) {
    addOptions(other);
    if (other.ids.length > 0) {
      ids = QueueEntry.withId(ids, idCount++, other.ids[0]);
    }
  }

  /// Merges only the QoS and the Retain As Published option of `other`. Used if this overlap
  /// already contains the subscription identifier of `other`.
  void addOptions(Subscription other) {
    qos = Math.max(qos, other.qos);
    retainAsPublished |= other.retainAsPublished;
  }

  int qos(Delivery message) {
    return Math.min(message.qos(), qos);
  }

  boolean retain(Delivery message) {
    return retainAsPublished && message.retain();
  }

  int[] ids() {
    return QueueEntry.firstIds(ids, idCount);
  }
}
