package io.relais.admin.endpoints;

import io.relais.admin.monitor.Members;
import io.relais.api.Items;
import io.relais.api.Listener;
import io.relais.api.Node;
import io.relais.api.Role;
import io.relais.rest.NodeScope;
import io.relais.rest.Operations;
import java.util.List;
import java.util.function.Supplier;

/// The endpoints for nodes and their listeners.
public final class NodeEndpoints {
  private final Members members;
  private final Supplier<List<Listener>> listeners;

  public NodeEndpoints(Members members, Supplier<List<Listener>> listeners) {
    this.members = members;
    this.listeners = listeners;
  }

  public void addTo(Operations operations) {
    operations
        .get("/api/v1/nodes", Role.VIEWER, "List the nodes of the cluster")
        .givesPageOf(Node.class)
        .handler(call -> new Items<>(members.all(), null));
    operations
        .get("/api/v1/listeners", Role.VIEWER, "List the listeners, where clients connect")
        .givesPageOf(Listener.class)
        .of(NodeScope.listed(Listener.class))
        .handler(call -> new Items<>(listeners.get(), null));
  }
}
