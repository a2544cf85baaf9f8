package io.relais.features.rebalance;

import io.relais.broker.Broker;
import io.relais.cluster.Store;
import io.relais.features.rebalance.Rebalancing.Load;
import io.relais.node.listener.ListenerStatus;
import io.relais.node.listener.ServingListener;
import io.relais.rest.NodeRpc;
import io.relais.runtime.problem.ApiException;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;

/// Sends the requests of a [Rebalancing] to the nodes, and handles those requests on this node.
///
/// Owner: any thread that may block.
final class ClusterNodes implements Rebalancing.Cluster {
  record Order(String address, int clients) {}

  record Moved(List<String> clientIds) {}

  private final Broker broker;
  private final ListenerStatus listeners;
  private final Store store;
  private final NodeRpc.Question<Boolean, Load> load;
  private final NodeRpc.Question<Order, Moved> order;

  ClusterNodes(Broker broker, ListenerStatus listeners, NodeRpc rpc) {
    this.broker = broker;
    this.listeners = listeners;
    store = broker.administration().store();
    load =
        rpc.define(
            "rebalance count",
            Boolean.class,
            Load.class,
            unused ->
                localLoad().orElseThrow(() -> ApiException.unavailable("This node is not ready")));
    order = rpc.define("rebalance move", Order.class, Moved.class, this::moveClients);
  }

  private Optional<Load> localLoad() {
    return Optional.ofNullable(store.control())
        .filter(unused -> listeners.isReady() && store.takesClients())
        .map(
            cluster ->
                new Load(
                    store.node(),
                    cluster.clientAddress(),
                    listeners.serving().stream().mapToInt(ServingListener::connections).sum()));
  }

  private Moved moveClients(Order given) throws IOException {
    String address = given.address.isEmpty() ? null : given.address;
    try {
      return new Moved(
          broker
              .moveClients(address, given.clients)
              .get(NodeRpc.LONG_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS));
    } catch (ExecutionException | TimeoutException e) {
      throw new IOException("the node " + store.node() + " could not move its clients: " + e, e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("the node " + store.node() + " is stopping", e);
    }
  }

  @Override
  public List<Load> loads() throws IOException {
    if (!store.leads()) {
      throw new IOException("the leader has changed");
    }
    return Stream.concat(
            localLoad().stream(), load.askOthers(true, NodeRpc.LONG_TIMEOUT).answers().stream())
        .toList();
  }

  @Override
  public List<String> send(String from, String address, int clients) throws IOException {
    var given = new Order(address, clients);
    return (from.equals(store.node()) ? moveClients(given) : order.ask(from, given)).clientIds;
  }

  @Override
  public boolean isConnected(String clientId) {
    return store.ownerOf(clientId) != null;
  }

  @Override
  public boolean isPersistent(String clientId) {
    return store.isPersistent(clientId);
  }
}
