package io.relais.broker.forwarding;

import io.relais.broker.routing.RemoteMembers;
import io.relais.broker.routing.SharedGroup;
import io.relais.broker.routing.Subscription;
import io.relais.broker.routing.SubscriptionTree;
import io.relais.protocol.SubscriptionFilter;
import io.relais.storage.table.ByteReader;

/// Finds idle members of a shared subscription on other nodes, for a member whose messages wait. A
/// request or a response may be lost, because the busy member repeats its request.
///
/// Owner: any thread.
final class IdleMembers {
  private final SubscriptionTree tree;

  IdleMembers(SubscriptionTree tree) {
    this.tree = tree;
  }

  void find(SubscriptionFilter filter, String busyClientId, String topic, int contentBytes) {
    for (RemoteMembers members : tree.elsewhere(filter)) {
      members
          .node()
          .send(
              Frame.FIND_IDLE
                  .begin()
                  .sized(filter.text())
                  .sized(busyClientId)
                  .sized(topic)
                  .variable(contentBytes)
                  .copy());
    }
  }

  void onRequest(RemoteNode from, ByteReader frame) {
    String filter = frame.string();
    String busyClientId = frame.string();
    SharedGroup group = tree.group(PeerMessageReceiver.group(filter));
    if (group != null && group.hasIdleMember(frame.string(), frame.variableInt())) {
      from.send(Frame.HAS_IDLE.begin().sized(filter).sized(busyClientId).copy());
    }
  }

  void onResponse(RemoteNode from, ByteReader frame) {
    SharedGroup group = tree.group(PeerMessageReceiver.group(frame.string()));
    if (group == null) {
      return;
    }
    String busyClientId = frame.string();
    for (Subscription member : group.members()) {
      if (member.subscriber.clientId().equals(busyClientId)) {
        member.subscriber.onIdleMember(group.filter, from);
      }
    }
  }
}
