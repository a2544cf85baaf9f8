package io.relais.lab.simulation;

import io.relais.lab.Event.Kind;
import io.relais.storage.Message;
import org.jspecify.annotations.Nullable;

/// A client that repeatedly takes over its own session, and each time tries to use the old
/// connection.
///
/// Owner: the simulation's thread.
final class SimulatedRival {
  private final SimulatedClient client;
  private @Nullable SimulatedConnection owner;
  private @Nullable SimulatedConnection newest;
  private int connacks;

  SimulatedRival(SimulatedClient client) {
    this.client = client;
  }

  void visit() {
    if (newest != null && newest != owner) {
      newest.close(); // this connection never got a CONNACK
    }
    newest = client.resume(this::onConnected);
    Scheduler scheduler = client.cluster().scheduler;
    scheduler.after(scheduler.random.nextInt(3_000), this::visit);
  }

  private void onConnected(SimulatedConnection next) {
    SimulatedConnection old = owner;
    int number = connacks++;
    owner = next;
    if (old != null) {
      client.record(Kind.USING, number, old.node.name);
      old.publish(
          Message.of("rival", new byte[1], 1, true),
          0,
          () -> client.record(Kind.USED, number, old.node.name));
    }
  }
}
