package io.relais.admin.monitor;

import io.relais.api.HistoryStatus;
import io.relais.api.Json;
import io.relais.api.Node;
import io.relais.api.Overview;
import io.relais.broker.administration.Administration;
import io.relais.cluster.ClusterControl;
import io.relais.cluster.ordering.ClusterView;
import io.relais.node.feature.HistoryKeeper;
import io.relais.rest.NodeRpc;
import io.relais.runtime.Threads;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;

/// Describes the nodes of the cluster for operators. Each node reports its own status. A node's lag
/// is the highest committed log index in any report, minus the index that the node has applied.
///
/// Owner: any thread; the methods may block.
public final class Members implements MetricsSampler.Watcher {
  public static final String READY = "ready";

  /// The status that a node reports to the other nodes.
  ///
  /// @param committed the index of the last log entry that a majority has stored, as far as the
  ///   node knows
  /// @param applied the index of the last entry that the node has applied
  private record NodeReport(
      String state,
      String version,
      int connections,
      long uptimeSeconds,
      long committed,
      long applied,
      @Nullable Overview metrics,
      @Nullable String log,
      @Nullable Disk disk,
      @Nullable HistoryStatus history) {
    static final NodeReport STARTING =
        new NodeReport("starting", "", 0, 0, 0, 0, null, null, null, null);
  }

  private record Disk(long freeBytes, long totalBytes) {}

  private final Administration broker;
  private final String version;
  private final Supplier<String> address;
  private final BooleanSupplier ready;
  private final @Nullable Path data;
  private final List<HistoryKeeper> histories;
  private final long startNanos = System.nanoTime();
  private volatile @Nullable Overview metrics;
  private volatile @Nullable Disk disk;

  /// @param address the address of the API
  /// @param ready whether all listeners are open
  /// @param data the data directory, or null if the store is in memory
  public Members(
      Administration broker,
      String version,
      Supplier<String> address,
      BooleanSupplier ready,
      @Nullable Path data,
      List<HistoryKeeper> histories) {
    this.broker = broker;
    this.version = version;
    this.address = address;
    this.ready = ready;
    this.data = data;
    this.histories = histories;
    broker.store().tellAbout(() -> Json.MAPPER.writeValueAsString(localReport()));
  }

  /// Returns [#READY], `draining`, `no-quorum` or `starting`. A node that has fallen behind and
  /// must catch up also reports `starting`.
  public String state() {
    if (broker.store().isDraining()) {
      return "draining";
    }
    if (!ready.getAsBoolean()) {
      return "starting";
    }
    ClusterView cluster = broker.store().cluster();
    return cluster == null
        ? READY
        : cluster.isCutOff() ? "no-quorum" : cluster.isBehind() ? "starting" : READY;
  }

  @Override
  public void onSample(Overview now) {
    metrics = now;
    if (data != null) {
      disk = new Disk(data.toFile().getUsableSpace(), data.toFile().getTotalSpace());
    }
  }

  private NodeReport localReport() {
    ClusterView cluster = broker.store().cluster();
    return new NodeReport(
        state(),
        version,
        broker.clients().connectedCount(),
        TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - startNanos),
        cluster == null ? 0 : cluster.committed(),
        cluster == null ? 0 : cluster.applied(),
        metrics,
        cluster == null || cluster.external() == null ? null : cluster.external().address(),
        disk,
        histories.isEmpty() ? null : histories.getFirst().historyStatus());
  }

  public List<Node> all() {
    String self = broker.store().node();
    ClusterView cluster = broker.store().cluster();
    if (cluster == null) {
      return List.of(node(self, "single", address.get(), localReport(), 0));
    }
    Map<String, @Nullable NodeReport> reports = collectReports(self, cluster);
    long newest =
        reports.values().stream()
            .mapToLong(report -> report == null ? 0 : report.committed)
            .max()
            .orElse(0);
    List<Node> nodes = new ArrayList<>();
    reports.forEach(
        (name, report) ->
            nodes.add(
                node(name, role(name, cluster), cluster.addresses().get(name), report, newest)));
    return nodes;
  }

  /// Requests the reports of all nodes in parallel.
  private Map<String, @Nullable NodeReport> collectReports(String self, ClusterView cluster) {
    var names = new TreeSet<>(cluster.addresses().keySet());
    names.addAll(cluster.members());
    Map<String, CompletableFuture<@Nullable NodeReport>> pending = new LinkedHashMap<>();
    try (ExecutorService threads = Threads.onePerTask()) {
      for (String name : names) {
        pending.put(
            name,
            CompletableFuture.supplyAsync(
                () -> name.equals(self) ? localReport() : about(name), threads));
      }
    }
    Map<String, @Nullable NodeReport> reports = new LinkedHashMap<>();
    pending.forEach((name, answer) -> reports.put(name, answer.join()));
    return reports;
  }

  /// @return the node's report, or null if the node does not respond
  private @Nullable NodeReport about(String other) {
    try {
      String text = broker.store().about(other);
      return text.isEmpty()
          ? NodeReport.STARTING
          : NodeRpc.reader().forType(NodeReport.class).readValue(text);
    } catch (IOException | JacksonException e) {
      // no need to log this, because the operator sees the node as `gone`
      return null;
    }
  }

  private static String role(String name, ClusterView cluster) {
    return name.equals(cluster.leader())
        ? "leader"
        : cluster.members().contains(name) ? "follower" : "learner";
  }

  /// @param report the node's report, or null if the node does not respond
  /// @param newest the highest `committed` index of all nodes
  private Node node(
      String name,
      String role,
      @Nullable String address,
      @Nullable NodeReport report,
      long newest) {
    if (report == null || report == NodeReport.STARTING) {
      String state = report == null ? "gone" : report.state;
      return new Node(
          name, null, state, role, address, 0, 0, null, null, null, null, null, null, null, null,
          null, null, null, null, null);
    }
    Map<String, Double> gauges = report.metrics == null ? Map.of() : report.metrics.gauges();
    Map<String, Double> rates = report.metrics == null ? Map.of() : report.metrics.rates();
    ClusterControl control = broker.store().control();
    return new Node(
        name,
        report.version,
        report.state,
        role,
        address,
        report.connections,
        report.uptimeSeconds,
        Math.max(0, newest - report.applied),
        toLong(gauges.get("leaderChanges")),
        gauges.get("replicationMillisP99"),
        rates.get("messagesReceived"),
        rates.get("messagesSent"),
        gauges.get("cpuPercent"),
        report.log,
        toLong(gauges.get("heapUsedBytes")),
        toLong(gauges.get("heapMaxBytes")),
        report.disk == null ? null : report.disk.freeBytes,
        report.disk == null ? null : report.disk.totalBytes,
        control != null && control.isUpgradePending(),
        report.history);
  }

  private static @Nullable Long toLong(@Nullable Double gauge) {
    return gauge == null ? null : gauge.longValue();
  }
}
