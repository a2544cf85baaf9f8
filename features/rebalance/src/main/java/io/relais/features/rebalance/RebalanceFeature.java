package io.relais.features.rebalance;

import io.relais.api.Rebalance;
import io.relais.api.Role;
import io.relais.node.FeatureFactory;
import io.relais.node.context.FeatureContext;
import io.relais.node.feature.Feature;
import io.relais.rest.Call;
import io.relais.rest.NodeScope;
import io.relais.rest.Operations;
import io.relais.runtime.Clock;
import io.relais.runtime.Worker;
import io.relais.runtime.problem.ApiException;
import java.io.IOException;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Runs a [Rebalancing] on the leader when an operator requests it.
///
/// Owner: any thread. Limits: one rebalancing at a time.
public final class RebalanceFeature implements Feature {
  private static final String PATH = "/api/v1/cluster/rebalance";
  private static final int DEFAULT_PER_SECOND = 100;
  private static final int PER_SECOND_MAX = 10_000;

  public static final class Factory implements FeatureFactory<RebalanceFeature> {
    @Override
    public RebalanceFeature start(FeatureContext context) {
      return new RebalanceFeature(context);
    }
  }

  private final FeatureContext context;
  private final ClusterNodes nodes;
  private @Nullable Rebalancing last;
  private @Nullable Worker worker;

  private RebalanceFeature(FeatureContext context) {
    this.context = context;
    nodes = new ClusterNodes(context.mqttBroker(), context.listeners(), context.api().questions());
    context.routes(this::addTo);
  }

  private void addTo(Operations operations) {
    NodeScope leader = NodeScope.leader(context.broker().store());
    operations
        .post(PATH, Role.ADMINISTRATOR, "Start moving clients to nodes with fewer clients")
        .query("perSecond", int.class, "Clients to move per second, 1 to 10000. Default: 100")
        .gives(Rebalance.class)
        .of(leader)
        .handler(this::begin);
    operations
        .get(PATH, Role.VIEWER, "Show rebalancing progress")
        .gives(Rebalance.class)
        .of(leader)
        .handler(unused -> status());
    operations.delete(PATH, Role.ADMINISTRATOR, "Stop moving clients").of(leader).does(this::stop);
  }

  private synchronized Rebalance begin(Call call) throws IOException {
    int perSecond = call.number("perSecond", DEFAULT_PER_SECOND, 1, PER_SECOND_MAX);
    if (context.broker().store().control() == null) {
      throw ApiException.conflict("This is a single node. To form a cluster, set cluster.members");
    }
    if (status().running()) {
      throw ApiException.conflict(
          "Rebalancing is already running; wait for it to finish, or stop it");
    }
    if (nodes.loads().size() < 2) {
      throw ApiException.conflict("Fewer than two nodes of this version are ready");
    }
    context.api().audit().note(call, null, Map.of("perSecond", perSecond));
    close();
    var rebalancing = new Rebalancing(nodes, perSecond);
    Clock clock = context.clock();
    last = rebalancing;
    worker = Worker.virtual("rebalance", () -> rebalancing.step(clock.nanos()));
    worker.start();
    return status();
  }

  private synchronized void stop(Call call) {
    if (last != null) {
      last.stop("an operator has stopped it");
    }
    context.api().audit().note(call, null, null);
  }

  private synchronized Rebalance status() {
    return last == null
        ? new Rebalance(false, 0, "it has not been started on this leader", null)
        : last.status();
  }

  @Override
  public synchronized void close() {
    if (worker != null) {
      worker.close();
    }
  }
}
