package io.relais.admin;

import io.relais.api.Items;
import io.relais.api.Listener;
import io.relais.api.Node;
import io.relais.api.Role;
import java.util.List;
import java.util.function.Supplier;

/// API calls for nodes and their listeners.
final class NodeCalls {
  private final Members members;
  private final Supplier<List<Listener>> listeners;

  NodeCalls(Members members, Supplier<List<Listener>> listeners) {
    this.members = members;
    this.listeners = listeners;
  }

  void addTo(Operations operations) {
    operations
        .get("/api/v1/nodes", Role.VIEWER, "List the nodes of the cluster")
        .givesPageOf(Node.class)
        .by(call -> new Items<>(members.all(), null));
    operations
        .get("/api/v1/listeners", Role.VIEWER, "List the listeners, where clients connect")
        .givesPageOf(Listener.class)
        .of(Place.listed(Listener.class))
        .by(call -> new Items<>(listeners.get(), null));
  }
}
