package io.relais.broker.routing;

import io.relais.protocol.SubscriptionFilter;
import io.relais.storage.Command;
import java.util.ArrayList;
import java.util.List;

/// The members of shared subscriptions that get a message: one member per shared subscription, on
/// this node or on another node.
///
/// @param elsewhere the shared subscriptions for which another node chooses one of its local
///   members
/// @param queued the shared subscriptions that get the message through their queue, and choose a
///   member later
public record ChosenMembers(
    List<Subscription> here, List<Elsewhere> elsewhere, List<SubscriptionFilter> queued) {
  static final ChosenMembers NOBODY = onlyHere(List.of());

  record Elsewhere(SubscriptionFilter group, RemoteSubscriber node) {}

  static ChosenMembers onlyHere(List<Subscription> members) {
    return new ChosenMembers(members, List.of(), List.of());
  }

  /// Returns which node or queue delivers the message for each shared subscription. The other nodes
  /// need this list so that each shared subscription gets the message only once.
  ///
  /// @param localNode the name of this node
  public List<Command.Served> served(String localNode) {
    if (here.isEmpty() && elsewhere.isEmpty() && queued.isEmpty()) {
      return List.of();
    }
    List<Command.Served> served = new ArrayList<>(here.size() + elsewhere.size() + queued.size());
    for (Subscription member : here) {
      served.add(new Command.Served(member.stored.filter(), localNode));
    }
    for (Elsewhere other : elsewhere) {
      served.add(new Command.Served(other.group, other.node.name()));
    }
    for (SubscriptionFilter group : queued) {
      served.add(new Command.Served(group, Command.Served.BY_QUEUE));
    }
    return served;
  }
}
