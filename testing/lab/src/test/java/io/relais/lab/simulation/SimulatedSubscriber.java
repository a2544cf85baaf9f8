package io.relais.lab.simulation;

import io.relais.lab.Event.Kind;
import io.relais.protocol.SubscriptionFilter;
import io.relais.storage.Command;
import io.relais.storage.QueueEntry;
import io.relais.storage.StoredSubscription;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// A subscriber with a persistent session that receives all messages and wills, alone or in a
/// shared group.
///
/// Owner: the simulation's thread.
final class SimulatedSubscriber {
  private final SimulatedClient client;
  private final SubscriptionFilter filter;
  // The messages that were received but not yet finally acknowledged. They are identified by their
  // sequence numbers in the queue, from which packet IDs are derived.
  private final Set<Long> unreleased = new HashSet<>();
  private boolean isSubscribed;

  SimulatedSubscriber(SimulatedClient client, SubscriptionFilter filter) {
    this.client = client;
    this.filter = filter;
  }

  void start() {
    client.keepReconnecting(() -> client.resume(this::onConnected));
  }

  boolean isSubscribed() {
    return isSubscribed;
  }

  private void onConnected(SimulatedConnection connection) {
    connection.receiveBy(entry -> onEntry(connection, entry));
    if (!isSubscribed) {
      var subscription = new StoredSubscription(filter, 2, false, false, 2, 0);
      connection.submit(
          new Command.Subscribe(client.name(), connection.epoch(), List.of(subscription)),
          () -> {
            isSubscribed = true;
            client.record(Kind.SUBSCRIBED, 0, "");
          });
    }
    if (filter.isShared()) {
      connection.repeat(3_000, () -> connection.toNode(() -> dispatch(connection.node)));
    }
  }

  /// Asks the store to assign the shared subscription's queued messages to this subscriber. Every
  /// subscriber in the group asks for the same messages, so the store must give each message to
  /// only one of them.
  private void dispatch(SimulatedNode node) {
    node.lane()
        .readShared(
            filter,
            0,
            100,
            Long.MAX_VALUE,
            page -> {
              List<Command.Assignment> assignments =
                  page.stream()
                      .map(entry -> new Command.Assignment(entry.sequence(), client.name(), 0))
                      .toList();
              if (!assignments.isEmpty()) {
                node.lane()
                    .submit(
                        new Command.AssignShared(
                            filter, node.connections.sharedQueue(), assignments),
                        _ -> {});
              }
            });
  }

  private void onEntry(SimulatedConnection connection, QueueEntry entry) {
    long sequence = entry.sequence();
    if (!entry.released() && unreleased.add(sequence)) {
      client.record(
          Kind.RECEIVED, SimulatedClient.number(entry.message()), entry.message().topic());
    }
    if (entry.released() || entry.qos() == 1) {
      finish(connection, sequence);
    } else {
      connection.submit(
          new Command.PubrecReceived(client.name(), connection.epoch(), sequence),
          () -> finish(connection, sequence));
    }
  }

  /// Sends PUBACK or PUBCOMP.
  private void finish(SimulatedConnection connection, long sequence) {
    unreleased.remove(sequence);
    var command = new Command.Acknowledge(client.name(), connection.epoch(), new long[] {sequence});
    connection.toNode(() -> connection.node.lane().submitLater(command, _ -> {}));
  }
}
