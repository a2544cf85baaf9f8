package io.relais.broker.outbound;

import io.relais.broker.forwarding.RefusedEntry;
import io.relais.broker.forwarding.RemoteNodes;
import io.relais.broker.loop.Loop;
import io.relais.broker.routing.RemoteMembers;
import io.relais.broker.routing.SharedGroup;
import io.relais.broker.routing.Subscription;
import io.relais.broker.routing.SubscriptionTree;
import io.relais.protocol.SubscriptionFilter;
import io.relais.storage.Command;
import io.relais.storage.DropReason;
import io.relais.storage.DurableSubscriptions;
import io.relais.storage.Message;
import io.relais.storage.Outcome;
import io.relais.storage.QueueEntry;
import java.util.Arrays;
import java.util.List;

/// Drops the entries of a `$share` queue that no member of the group can receive. They would only
/// fill the queue, until that blocks their topic. An entry stays while a persistent member is
/// offline, because that member may be able to receive it.
///
/// Only a member's node knows what the member may read. So the node with the first name sends a
/// [RefusedEntry] around all nodes that have members, and the last node drops the entry. If that
/// frame is lost, the entry is checked again when the members change.
///
/// Owner: any loop. Each call uses the loop that it is given.
final class RefusedEntries {
  private final SubscriptionTree tree;
  private final DurableSubscriptions durable;
  private final RemoteNodes remote;

  RefusedEntries(SubscriptionTree tree, DurableSubscriptions durable, RemoteNodes remote) {
    this.tree = tree;
    this.durable = durable;
    this.remote = remote;
  }

  /// Called when all members on this node have refused an entry.
  void onRefused(
      Loop loop, SubscriptionFilter filter, long queue, QueueEntry entry, Subscription[] members) {
    List<RemoteMembers> elsewhere = tree.elsewhere(filter);
    if (!elsewhere.isEmpty() && elsewhere.getFirst().node().name().compareTo(loop.node()) < 0) {
      return;
    }
    Message message = entry.message();
    var refused =
        new RefusedEntry(
            filter,
            queue,
            entry.sequence(),
            message.topic(),
            message.publisher(),
            entry.qos(),
            message.payload().length,
            List.of(),
            0);
    passOnOrDrop(loop, refused, members);
  }

  /// Called when the members on other nodes have refused an entry.
  void onRefusedElsewhere(Loop loop, RefusedEntry refused) {
    SharedGroup group = tree.group(refused.group());
    Subscription[] members = group == null ? new Subscription[0] : group.members();
    if (Arrays.stream(members)
        .map(GroupMember::of)
        .noneMatch(
            member -> member.mayRead(refused.topic()) && member.mayFit(refused.payloadBytes()))) {
      passOnOrDrop(loop, refused, members);
    }
  }

  private void passOnOrDrop(Loop loop, RefusedEntry before, Subscription[] members) {
    if (members.length == 0) {
      return; // the members have changed, so the first node starts again
    }
    RefusedEntry refused = before.alsoRefusedBy(loop.node(), countPersistent(members));
    for (RemoteMembers others : tree.elsewhere(refused.group())) {
      if (!refused.refusedBy().contains(others.node().name())) {
        others.node().send(refused.toFrame());
        return;
      }
    }
    if (remote.knowsAllMembers()
        && refused.persistentMembers() >= durable.persistentMembers(refused.group())) {
      drop(loop, refused, members[0]);
    }
  }

  /// Counts client IDs, because a session that subscribes again briefly has two subscriptions.
  private static int countPersistent(Subscription[] members) {
    return (int)
        Arrays.stream(members)
            .filter(member -> member.qos > 0 && member.session().isPersistent())
            .map(member -> member.session().clientId())
            .distinct()
            .count();
  }

  private static void drop(Loop loop, RefusedEntry refused, Subscription member) {
    DropReason reason =
        GroupMember.of(member).mayRead(refused.topic())
            ? DropReason.TOO_LARGE
            : DropReason.NOT_AUTHORIZED;
    String clientId = member.session().clientId();
    loop.lane()
        .submit(
            new Command.RemoveShared(
                refused.group(), refused.queue(), new long[] {refused.sequence()}),
            outcome -> {
              if (outcome.equals(new Outcome.SharedRemoved(List.of(true)))) {
                loop.dropped(
                    reason,
                    clientId,
                    refused.topic(),
                    refused.publisher(),
                    refused.qos(),
                    refused.payloadBytes());
              }
            });
  }
}
