package io.relais.admin.endpoints;

import io.relais.admin.monitor.MetricsSampler;
import io.relais.admin.monitor.Sums;
import io.relais.api.History;
import io.relais.api.Json;
import io.relais.api.Overview;
import io.relais.api.Role;
import io.relais.broker.control.FieldCheck;
import io.relais.rest.Call;
import io.relais.rest.EventStream;
import io.relais.rest.NodeRpc;
import io.relais.rest.NodeScope;
import io.relais.rest.Operations;
import io.relais.rest.Times;
import io.relais.runtime.problem.ApiException;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ArrayNode;

/// The endpoints for current and past metrics.
///
/// Owner: any thread; the methods may block.
public final class MetricsEndpoints {
  private static final int NAMES_MAX = 20;
  private static final String DEFAULT_NAMES = "messagesReceived,messagesSent";

  private final MetricsSampler sampler;
  private final EventStream.Slots slots = new EventStream.Slots(100, "streams are already open");

  private final NodeRpc rpc;
  private final NodeRpc.Question<Boolean, Overview> latest;
  private @Nullable Overview sum; // guarded by this

  public MetricsEndpoints(MetricsSampler sampler, NodeRpc rpc) {
    this.sampler = sampler;
    this.rpc = rpc;
    this.latest = rpc.define("metrics", Boolean.class, Overview.class, unused -> sampler.latest());
  }

  public void addTo(Operations operations) {
    operations
        .get("/api/v1/metrics", Role.VIEWER, "Show the current metrics")
        .gives(Overview.class)
        .byNode()
        .handler(call -> current(sampler.latest(), rpc.chosen(call)));
    operations
        .get("/api/v1/metrics/history", Role.VIEWER, "Show past metrics, up to a day back")
        .query(
            "name",
            String.class,
            "Names of counters or gauges, separated by commas; default " + DEFAULT_NAMES)
        .query(
            "from", String.class, "Start: a time, or how long ago, for example -10m; default -1h")
        .query("to", String.class, "End: a time, or how long ago; default now")
        .gives(History.class)
        .of(NodeScope.merged(History.class, Sums::ofHistories))
        .handler(this::history);
    operations
        .get(
            "/api/v1/metrics/live",
            Role.VIEWER,
            "Receive the metrics every second, as server-sent events")
        .givesOther("text/event-stream")
        .byNode()
        .does(this::live);
  }

  /// @param node the node whose metrics to return, or null for the whole cluster
  private Overview current(Overview local, @Nullable String node) {
    if (node == null) {
      return ofCluster(local);
    }
    try {
      return node.equals(rpc.self()) ? local : latest.ask(node, true);
    } catch (IOException e) {
      throw ApiException.nodeNotResponding(node, e);
    }
  }

  /// Returns the metrics summed over the cluster. The result is cached until this node takes its
  /// next metrics sample, so more callers do not cause more queries to the other nodes.
  private synchronized Overview ofCluster(Overview local) {
    if (sum == null
        || !sum.time().equals(local.time()) && local.uptimeSeconds() >= sum.uptimeSeconds()) {
      sum = Sums.ofMetrics(local, latest.askOthers(true, NodeRpc.SHORT_TIMEOUT));
    }
    return sum;
  }

  private History history(Call call) {
    var check = new FieldCheck();
    String given = call.query("name") == null ? DEFAULT_NAMES : String.valueOf(call.query("name"));
    List<String> names = List.of(given.split(",", -1));
    check.require(names.size() <= NAMES_MAX, "name", "has more than " + NAMES_MAX + " names");
    for (String name : names) {
      check.require(
          sampler.names().contains(name),
          "name",
          "'%s' is not one of %s".formatted(name, String.join(", ", sampler.names())));
    }
    Instant now = Instant.now();
    Instant from =
        Times.instant("from", call.query("from"), now.minus(Duration.ofHours(1)), now, check);
    Instant to = Times.instant("to", call.query("to"), now.plusSeconds(1), now, check);
    check.require(!from.isAfter(to), "from", "is after 'to'");
    check.throwIfAny();
    List<History.Series> series = new ArrayList<>();
    int step = 0;
    for (String name : names) {
      ArrayNode points = Json.MAPPER.createArrayNode();
      step =
          sampler.history(
              name,
              from.toEpochMilli(),
              to.toEpochMilli(),
              (millis, value) -> points.addArray().add(millis).add(value));
      series.add(new History.Series(name, points));
    }
    return new History(step, series, null);
  }

  private void live(Call call) throws IOException, InterruptedException {
    String node = rpc.chosen(call);
    try (var unused = slots.take(call);
        EventStream events = EventStream.begin(call, "each second")) {
      for (Overview now = sampler.latest(); events.shouldContinue(); now = sampler.after(now)) {
        events.send("metrics", current(now, node));
        events.flush();
      }
    }
  }
}
