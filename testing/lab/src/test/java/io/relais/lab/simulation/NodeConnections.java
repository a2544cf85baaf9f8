package io.relais.lab.simulation;

import io.relais.protocol.SubscriptionFilter;
import io.relais.storage.DropReason;
import io.relais.storage.Effects;
import io.relais.storage.Message;
import io.relais.storage.QueueEntry;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/// The client connections of a simulated node. This class forwards the store's notifications
/// ([Effects]), such as a session takeover, to the connections.
///
/// Owner: the simulation's thread.
final class NodeConnections implements Effects {
  private final Consumer<Runnable> loop;
  private final Map<String, SimulatedConnection> byClientId = new LinkedHashMap<>();
  private long sharedQueue;

  NodeConnections(Consumer<Runnable> loop) {
    this.loop = loop;
  }

  void add(SimulatedConnection connection) {
    release(connection.clientId);
    byClientId.put(connection.clientId, connection);
  }

  void remove(SimulatedConnection connection) {
    byClientId.remove(connection.clientId, connection);
  }

  void release(String clientId) {
    SimulatedConnection connection = byClientId.get(clientId);
    if (connection != null) {
      connection.release();
    }
  }

  List<SimulatedConnection> all() {
    return List.copyOf(byClientId.values());
  }

  /// The ID of the shared subscription's message queue. The simulation has only one shared
  /// subscription.
  long sharedQueue() {
    return sharedQueue;
  }

  private void dispatch(String clientId, long epoch, Consumer<SimulatedConnection> event) {
    SimulatedConnection connection = byClientId.get(clientId);
    if (connection != null) {
      loop.accept(
          () -> {
            if (connection.epoch() == epoch) {
              event.accept(connection);
            }
          });
    }
  }

  @Override
  public void queued(String clientId, long epoch, QueueEntry entry) {
    dispatch(clientId, epoch, SimulatedConnection::sendQueue);
  }

  @Override
  public void taken(String clientId, long epoch) {
    dispatch(clientId, epoch, SimulatedConnection::release);
  }

  @Override
  public void sharedQueueBegan(SubscriptionFilter filter, long queue) {
    if (filter.kind() == SubscriptionFilter.Kind.SHARED) {
      sharedQueue = queue;
    }
  }

  // The remaining callbacks are for parts of the broker that the simulation does not model.

  @Override
  public void offered(SubscriptionFilter filter, QueueEntry entry) {}

  @Override
  public void sharedQueueOrphaned(SubscriptionFilter filter, long below) {}

  @Override
  public void sharedQueueEnded(SubscriptionFilter filter) {}

  @Override
  public void dropped(String clientId, Message message, DropReason reason) {}

  @Override
  public void published(Message message, List<SubscriptionFilter> groups) {}

  @Override
  public void ended(String clientId) {}

  @Override
  public void userChanged(String username) {}

  @Override
  public void documentChanged(String collection) {}

  @Override
  public void flush() {}
}
