package io.relais.admin.endpoints;

import io.relais.api.Leader;
import io.relais.api.NewNode;
import io.relais.api.Role;
import io.relais.cluster.ClusterControl;
import io.relais.cluster.ClusterControl.Refused;
import io.relais.cluster.Store;
import io.relais.cluster.peer.Roster;
import io.relais.node.feature.HistoryKeeper;
import io.relais.rest.AuditLog;
import io.relais.rest.Call;
import io.relais.rest.Operation;
import io.relais.rest.Operations;
import io.relais.runtime.problem.ApiException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The endpoints that change a cluster: its members, its leader, and which nodes accept clients.
public final class ClusterEndpoints {
  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9_.-]{1,64}");
  private static final Pattern ADDRESS =
      Pattern.compile(
          "(?:\\[(?<six>[0-9A-Fa-f:.]{2,45})]|(?<name>[\\w.-]{1,253})):(?<port>[1-9]\\d{0,4})");

  /// Matches loopback hosts, the only hosts that may join a cluster without TLS. Other names are
  /// not looked up in DNS, because a name that resolves to loopback now could later resolve to
  /// another machine.
  private static final Pattern LOOPBACK = Pattern.compile("localhost|127(\\.\\d{1,3}){3}|::1");

  private static final int PORT_MAX = 65_535;

  private interface Change {
    @Nullable Object apply(Call call, ClusterControl cluster) throws Refused;
  }

  private interface Action {
    void run(Call call, ClusterControl cluster) throws Refused;
  }

  private final Store store;
  private final List<HistoryKeeper> histories;
  private final AuditLog audit;

  public ClusterEndpoints(Store store, List<HistoryKeeper> histories, AuditLog audit) {
    this.store = store;
    this.histories = histories;
    this.audit = audit;
  }

  public void addTo(Operations operations) {
    operations
        .post("/api/v1/nodes", Role.ADMINISTRATOR, "Allow a node to join the cluster")
        .takes(NewNode.class)
        .gives(NewNode.class)
        .creates()
        .requiresUnscopedKey()
        .handler(inCluster(this::add));
    operations
        .delete("/api/v1/nodes/{id}", Role.ADMINISTRATOR, "Remove a node from the cluster")
        .query(
            "discardHistory",
            boolean.class,
            "Remove the node even if no other node has all points of its history")
        .handler(inClusterWithoutResult(this::remove));
    operations
        .put(
            "/api/v1/nodes/{id}/drain",
            Role.ADMINISTRATOR,
            "Drain a node: move its clients to the other nodes")
        .handler(inClusterWithoutResult(this::drain));
    operations
        .delete(
            "/api/v1/nodes/{id}/drain",
            Role.ADMINISTRATOR,
            "Let a drained node accept clients again")
        .handler(inClusterWithoutResult(this::resume));
    operations
        .post("/api/v1/cluster/transfer", Role.ADMINISTRATOR, "Make another node the leader")
        .takes(Leader.class)
        .gives(Leader.class)
        .handler(inCluster(this::transfer));
    operations
        .put(
            "/api/v1/cluster/finalize",
            Role.ADMINISTRATOR,
            "Finalize an upgrade: enable the newest cluster format, which earlier versions cannot read")
        .handler(inClusterWithoutResult(this::finalizeUpgrade));
  }

  private Operation.Handler inClusterWithoutResult(Action action) {
    return inCluster(
        (call, cluster) -> {
          action.run(call, cluster);
          return null;
        });
  }

  private Operation.Handler inCluster(Change change) {
    return call -> {
      ClusterControl cluster = store.control();
      if (cluster == null) {
        throw ApiException.conflict(
            "This is a single node. To form a cluster, set cluster.members");
      }
      try {
        return change.apply(call, cluster);
      } catch (Refused e) {
        throw ApiException.conflict(String.valueOf(e.getMessage()));
      }
    };
  }

  private NewNode add(Call call, ClusterControl cluster) throws Refused {
    NewNode given = call.body(NewNode.class);
    String id = given.id();
    if (id == null || !NAME.matcher(id).matches()) {
      throw ApiException.invalid("id", "must have 1 to 64 letters, digits, '-', '_' and '.'");
    }
    InetSocketAddress address =
        given.address() == null ? cluster.discoveredAddress(id) : parse(given.address());
    if (address == null) {
      throw ApiException.invalid("address", "is missing");
    }
    if (!cluster.isEncrypted() && !LOOPBACK.matcher(address.getHostString()).matches()) {
      throw ApiException.invalid(
          "address", "is not on this machine, so all nodes need cluster.tls first");
    }
    boolean votes = !Boolean.FALSE.equals(given.voting());
    cluster.add(id, address, votes);
    var added = new NewNode(id, Roster.written(address), votes);
    audit.note(call, null, added);
    return added;
  }

  private static InetSocketAddress parse(String address) {
    Matcher parts = ADDRESS.matcher(address);
    if (!parts.matches() || Integer.parseInt(parts.group("port")) > PORT_MAX) {
      throw ApiException.invalid(
          "address", "must be HOST:PORT with a port up to " + PORT_MAX + ", like 10.0.0.4:7883");
    }
    return InetSocketAddress.createUnresolved(
        Objects.requireNonNullElse(parts.group("six"), parts.group("name")),
        Integer.parseInt(parts.group("port")));
  }

  private void remove(Call call, ClusterControl cluster) throws Refused {
    String member = member(call.path("id"), cluster);
    boolean discardsHistory = call.flag("discardHistory");
    if (!discardsHistory) {
      histories.forEach(history -> call.warn(history.checkRemoval(member)));
    }
    cluster.remove(
        member,
        () -> audit.note(call, null, discardsHistory ? Map.of("discardHistory", true) : null));
  }

  private void drain(Call call, ClusterControl cluster) throws Refused {
    cluster.drain(member(call.path("id"), cluster));
    audit.note(call, null, null);
  }

  private void resume(Call call, ClusterControl cluster) throws Refused {
    cluster.resume(member(call.path("id"), cluster));
    audit.note(call, null, null);
  }

  private Leader transfer(Call call, ClusterControl cluster) throws Refused {
    String to = call.body(Leader.class).node();
    var leader = new Leader(cluster.transfer(to == null ? null : member(to, cluster)));
    audit.note(call, null, leader);
    return leader;
  }

  private void finalizeUpgrade(Call call, ClusterControl cluster) throws Refused {
    int before = cluster.format();
    cluster.finalizeUpgrade();
    audit.note(call, Map.of("format", before), Map.of("format", cluster.format()));
  }

  private static String member(String id, ClusterControl cluster) {
    if (!cluster.isMember(id)) {
      throw ApiException.notFound("The cluster has no node '" + id + "'");
    }
    return id;
  }
}
