package io.relais.broker.routing;

import io.relais.broker.settings.SharedPolicy;
import io.relais.protocol.SubscriptionFilter;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/// A shared subscription with subscribers (members) on other nodes. Immutable.
///
/// @param elsewhere the member counts of the other nodes, sorted by node name
/// @param tree the subscription tree, which contains the members on this node
record RemoteGroup(
    SubscriptionFilter filter, List<RemoteMembers> elsewhere, SubscriptionTree tree) {
  /// Chooses the node that delivers a message for this shared subscription. A node with more
  /// subscribers is chosen more often. All nodes number the subscribers in the same order, so a
  /// hash selects the same subscriber on every node.
  ///
  /// @param localNode the name of this node
  /// @return the chosen node, or null for this node
  @Nullable RemoteSubscriber choose(String localNode, @Nullable String publisher, String topic) {
    SharedGroup group = tree.group(filter);
    int localMembers = group == null ? 0 : group.size();
    int before = 0;
    int all = localMembers;
    for (RemoteMembers members : elsewhere) {
      all += members.count();
      before += members.node().name().compareTo(localNode) < 0 ? members.count() : 0;
    }
    SharedPolicy policy = tree.policy();
    int turn =
        policy == SharedPolicy.RANDOM
            ? ThreadLocalRandom.current().nextInt(all)
            : elsewhere.getFirst().turn().getAndIncrement();
    int place = SharedGroup.choose(policy, publisher, topic, turn, all);
    if (place >= before && place < before + localMembers) {
      return null;
    }
    place -= place < before ? 0 : localMembers;
    for (int i = 0; i < elsewhere.size(); i++) {
      place -= elsewhere.get(i).count();
      if (place < 0) {
        return elsewhere.get(i).node();
      }
    }
    return null;
  }

  /// Chooses another node for a message that no member on this node can take.
  ///
  /// @return null if all nodes with members have refused the message
  @Nullable RemoteSubscriber chooseOther(List<String> refusedBy, Delivery message) {
    List<RemoteMembers> left =
        elsewhere.stream().filter(members -> !refusedBy.contains(members.node().name())).toList();
    if (left.isEmpty()) {
      return null;
    }
    int place =
        SharedGroup.choose(
            tree.policy(),
            message.publisher(),
            message.topic(),
            ThreadLocalRandom.current().nextInt(),
            left.stream().mapToInt(RemoteMembers::count).sum());
    int index = 0;
    while (place >= left.get(index).count()) {
      place -= left.get(index++).count();
    }
    return left.get(index).node();
  }
}
