package io.relais.admin.monitor;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.relais.broker.administration.Administration;
import io.relais.broker.count.Counter;
import io.relais.broker.view.BudgetUsage;
import io.relais.cluster.Store;
import io.relais.cluster.health.StoreHealth;
import io.relais.cluster.ordering.ClusterView;
import io.relais.cluster.state.Replication;
import io.relais.cluster.state.TimeCounts;
import io.relais.node.feature.Meters;
import io.relais.rest.http.Refusals;
import java.lang.management.ManagementFactory;
import java.math.BigDecimal;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.ToDoubleFunction;

/// The counters and gauges of a node for Prometheus. Their names begin with `relais_`.
///
/// Owner: any thread.
public final class Metrics {
  private final PrometheusMeterRegistry registry =
      new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
  private final ReportedMeters reported;
  private final List<TimeCounts> ackTimes;

  /// @param features reports the metrics of plugins and other parts of the node
  public Metrics(Administration broker, Consumer<Meters> features, String version) {
    reported = new ReportedMeters(registry, features);
    ackTimes = broker.measurements().ackTimes();
    for (Counter counter : Counter.values()) {
      count(registry, broker, counter);
    }
    broker
        .measurements()
        .listenerCounters()
        .refusedByName()
        .keySet()
        .forEach(
            reason ->
                FunctionCounter.builder(
                        "relais.listener.refused",
                        broker,
                        b ->
                            b.measurements()
                                .listenerCounters()
                                .refusedByName()
                                .getOrDefault(reason, 0L))
                    .description("Connections that a listener refused before the MQTT handshake")
                    .tags("reason", reason)
                    .register(registry));
    gauge("clients.connected", "Connected clients", broker, b -> b.clients().connectedCount());
    gauge("sessions", "Stored sessions", broker, b -> b.store().sizes().sessions());
    gauge(
        "subscriptions.kept",
        "Subscriptions of stored sessions",
        broker,
        b -> b.store().sizes().subscriptions());
    gauge(
        "sessions.heap.bytes",
        "Estimated heap used by stored sessions and their subscriptions",
        broker,
        b -> b.store().sizes().wholeHeapBytes());
    gauge(
        "clients.heap.bytes",
        "Estimated heap used by connected clients and their subscriptions",
        broker,
        b -> b.measurements().clientBytes());
    gauge(
        "store.heap.bytes",
        "Heap used by the records of a store in memory; 0 for a store on disk",
        broker,
        b -> b.store().sizes().tablesHeapBytes());
    gauge("messages.queued", "Messages in queues", broker, b -> b.store().sizes().queuedMessages());
    gauge(
        "messages.retained",
        "Retained messages",
        broker,
        b -> b.store().sizes().retainedMessages());
    gauge("messages.delayed", "Delayed messages", broker, b -> b.store().sizes().delayedMessages());
    gauge("store.bytes", "Bytes of all stored messages", broker, b -> b.store().sizes().bytes());
    gauge(
        "disk.full",
        "1 while the disk is nearly full",
        broker,
        b -> b.store().isDiskFull() ? 1 : 0);
    StoreHealth health = broker.store().health();
    gauge(
        "store.damaged",
        "1 if the store of this node is known to be damaged",
        health,
        h -> h.damage() == null ? 0 : 1);
    gauge(
        "store.scrub.last.clean.timestamp.seconds",
        "When a scrub last found all table files intact; 0 if none has since startup",
        health,
        h -> (double) TimeUnit.MILLISECONDS.toSeconds(h.cleanScrubMillis()));
    held("strangers", broker, BudgetUsage::strangers);
    held("senders", broker, BudgetUsage::senders);
    held("messages", broker, BudgetUsage::messages);
    held("windows", broker, BudgetUsage::windows);
    held("output", broker, BudgetUsage::output);
    FunctionCounter.builder("relais.store.syncs", broker.store().syncs(), syncs -> syncs.count())
        .description("Batches that the store wrote and synced")
        .register(registry);
    FunctionCounter.builder(
            "relais.store.sync.seconds", broker.store().syncs(), syncs -> syncs.nanos() / 1e9)
        .description("Time that the store took to write and sync")
        .register(registry);

    if (broker.store().isShared()) {
      cluster(broker.store());
    }
    Runtime runtime = Runtime.getRuntime();
    FunctionCounter.builder(
            "relais.cpu.seconds",
            ProcessHandle.current(),
            process ->
                process
                    .info()
                    .totalCpuDuration()
                    .map(time -> time.toNanos() / 1e9)
                    .orElse(Double.NaN))
        .description("CPU time of the process")
        .register(registry);
    gauge(
        "cpu.cores", "Processors that the process can use", runtime, Runtime::availableProcessors);
    gauge("heap.used.bytes", "Heap in use", runtime, r -> r.totalMemory() - r.freeMemory());
    gauge("heap.max.bytes", "Maximum heap size", runtime, Runtime::maxMemory);
    gauge(
        "threads",
        "Threads in the process",
        ManagementFactory.getThreadMXBean(),
        b -> b.getThreadCount());
    gauge(
        "uptime.seconds",
        "Time since the process started",
        ManagementFactory.getRuntimeMXBean(),
        b -> b.getUptime() / 1000.0);
    Gauge.builder("relais.build", () -> 1)
        .description("Always 1, labeled with the Relais and Java versions")
        .tags(Tags.of("version", version, "java", Runtime.version().toString()))
        .register(registry);
  }

  private void cluster(Store store) {
    cluster("quorum", "1 while this node has a quorum", store, view -> view.hasQuorum() ? 1 : 0);
    cluster(
        "leader",
        "1 while this node is the leader",
        store,
        view -> store.node().equals(view.leader()) ? 1 : 0);
    cluster("members", "Voting nodes", store, view -> view.members().size());
    cluster(
        "lag.entries",
        "Log entries that this node knows of and has not applied yet",
        store,
        view -> Math.max(0, view.committed() - view.applied()));
    Replication replication = store.replication();
    FunctionCounter.builder(
            "relais.cluster.leader.changes", replication, Replication::leaderChanges)
        .description("Leader changes that this node has seen")
        .register(registry);
    FunctionCounter.builder("relais.cluster.replications", replication, Replication::entries)
        .description("Log entries that this node has sent and applied")
        .register(registry);
    FunctionCounter.builder(
            "relais.cluster.replication.seconds", replication, all -> all.nanos() / 1e9)
        .description("Time from sending log entries to applying them")
        .register(registry);
  }

  private void cluster(
      String name, String description, Store store, ToDoubleFunction<ClusterView> value) {
    gauge(
        "cluster." + name,
        description,
        store,
        of -> value.applyAsDouble(Objects.requireNonNull(of.cluster())));
  }

  private static void count(MeterRegistry registry, Administration broker, Counter counter) {
    boolean drop = Counter.isDrop(counter);
    String label = counter.name().toLowerCase(Locale.ROOT).replace('_', ' ');
    FunctionCounter.builder(
            drop ? "relais.messages.dropped" : "relais." + label.replace(' ', '.'),
            broker,
            b -> b.measurements().count(counter))
        .description(counter.meaning())
        .tags(drop ? Tags.of("reason", counter.reason()) : Tags.empty())
        .register(registry);
  }

  public void add(Refusals refusals) {
    for (Refusals.Reason reason : Refusals.Reason.values()) {
      FunctionCounter.builder("relais.api.refused", refusals, all -> all.get(reason))
          .description("Connections and requests that the API refused or terminated")
          .tags("reason", reason.label())
          .register(registry);
    }
  }

  private void held(String by, Administration broker, ToDoubleFunction<BudgetUsage> bytes) {
    Gauge.builder(
            "relais.held.bytes", broker, b -> bytes.applyAsDouble(b.measurements().budgetUsage()))
        .description(
            "Memory used by clients that have not logged in yet (strangers), incomplete packets (senders), messages that wait in memory, in-flight windows, and unsent output")
        .tags("by", by)
        .register(registry);
  }

  private <T> void gauge(String name, String description, T of, ToDoubleFunction<T> value) {
    Gauge.builder("relais." + name, of, value).description(description).register(registry);
  }

  List<Meter> current() {
    reported.refresh();
    return registry.getMeters();
  }

  /// Returns all metrics in the Prometheus text format.
  public String scrape() {
    reported.refresh();
    return registry.scrape() + ackHistogram();
  }

  /// Formats the histogram of acknowledgement times by hand, because Micrometer has no histogram
  /// for bucket counts that are maintained elsewhere.
  private String ackHistogram() {
    long[] counts = new long[TimeCounts.COUNTS];
    ackTimes.forEach(times -> times.addTo(counts));
    var text =
        new StringBuilder(
            """
     # HELP relais_ack_seconds Time from a PUBLISH to its acknowledgement, sampled from messages that wait for the store or other nodes
     # TYPE relais_ack_seconds histogram
     """);
    for (long micros = 1 << 7; micros <= 1 << 24; micros *= 2) {
      text.append("relais_ack_seconds_bucket{le=\"")
          .append(BigDecimal.valueOf(micros, 6))
          .append("\"} ")
          .append(TimeCounts.countBelow(counts, micros))
          .append('\n');
    }
    return text
        + """
     relais_ack_seconds_bucket{le="+Inf"} %1$s
     relais_ack_seconds_count %1$s
     relais_ack_seconds_sum %2$s
     """
            .formatted(
                Arrays.stream(counts).sum(),
                ackTimes.stream().mapToDouble(times -> times.sumNanos() / 1e9).sum());
  }
}
