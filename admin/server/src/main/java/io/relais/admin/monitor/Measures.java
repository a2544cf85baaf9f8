package io.relais.admin.monitor;

import io.relais.broker.administration.Administration;
import io.relais.broker.count.Counter;
import io.relais.node.feature.ProcessLoad;
import io.relais.runtime.Clock;
import java.lang.management.BufferPoolMXBean;
import java.lang.management.ManagementFactory;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BinaryOperator;
import java.util.function.DoubleSupplier;
import java.util.function.LongSupplier;

/// The counters and gauges of a node, keyed by their names in the API.
///
/// Owner: any thread may read the counters. Only the thread that samples every second reads the
/// gauges.
public final class Measures {
  /// The gauges that cannot be summed across nodes: sizes of the data that all nodes share,
  /// durations and percentages.
  private static final Set<String> NOT_ADDED =
      Set.of(
          "sessionsKept",
          "subscriptionsKept",
          "messagesRetained",
          "messagesQueued",
          "messagesDelayed",
          "storeBytes",
          "storeSyncMillisP99",
          "ackMillisP99",
          "replicationMillisP99",
          "leaderChanges",
          "cpuPercent");

  private final Map<String, LongSupplier> counters = new LinkedHashMap<>();
  private final Map<String, DoubleSupplier> gauges = new LinkedHashMap<>();

  public Measures(Administration broker, Clock clock) {
    counter("messagesReceived", broker, Counter.PUBLISH_RECEIVED);
    counter("messagesSent", broker, Counter.PUBLISH_SENT);
    counters.put("messagesDropped", broker.measurements()::droppedWithoutRefusal);
    counter("messagesRefused", broker, Counter.PUBLISH_REFUSED);
    counter("messagesUnmatched", broker, Counter.PUBLISH_UNMATCHED);
    counter("payloadBytesReceived", broker, Counter.PUBLISH_BYTES_RECEIVED);
    counter("payloadBytesSent", broker, Counter.PUBLISH_BYTES_SENT);
    counter("packetsReceived", broker, Counter.PACKETS_RECEIVED);
    counter("packetsSent", broker, Counter.PACKETS_SENT);
    counter("bytesReceived", broker, Counter.BYTES_RECEIVED);
    counter("bytesSent", broker, Counter.BYTES_SENT);
    counter("connectsAccepted", broker, Counter.CONNECTIONS_ACCEPTED);
    counter("connectsRefused", broker, Counter.REFUSED_CONNECTS);
    counter("connectionsClosed", broker, Counter.CONNECTIONS_CLOSED);
    counters.put("storeSyncs", () -> broker.store().syncs().count());
    gauges.put("clientsConnected", broker.clients()::connectedCount);
    gauges.put("connections", () -> broker.measurements().connections());
    gauges.put("sessionsKept", () -> broker.store().sizes().sessions());
    gauges.put(
        "subscriptions",
        () ->
            (double)
                (broker.measurements().count(Counter.SUBSCRIPTIONS_MADE)
                    - broker.measurements().count(Counter.SUBSCRIPTIONS_ENDED)));
    gauges.put("subscriptionsKept", () -> broker.store().sizes().subscriptions());
    gauges.put("messagesRetained", () -> broker.store().sizes().retainedMessages());
    gauges.put("messagesQueued", () -> broker.store().sizes().queuedMessages());
    gauges.put("messagesDelayed", () -> broker.store().sizes().delayedMessages());
    gauges.put("storeBytes", () -> broker.store().sizes().bytes());
    gauges.put("storeSyncMillisP99", new RecentTimes(List.of(broker.store().syncs().counts())));
    gauges.put("ackMillisP99", new RecentTimes(broker.measurements().ackTimes()));
    if (broker.store().isShared()) {
      gauges.put(
          "replicationMillisP99", new RecentTimes(List.of(broker.store().replication().times())));
      gauges.put("leaderChanges", broker.store().replication()::leaderChanges);
    }
    Runtime runtime = Runtime.getRuntime();
    gauges.put("heapUsedBytes", () -> runtime.totalMemory() - runtime.freeMemory());
    var process = new ProcessLoad(clock);
    gauges.put("heapLiveBytes", process::heapLiveBytes);
    gauges.put("heapMaxBytes", runtime::maxMemory);
    gauges.put("directBytes", directMemory()::getMemoryUsed);
    gauges.put("cpuPercent", process::cpuPercent);
    gauges.put("threads", ManagementFactory.getThreadMXBean()::getThreadCount);
  }

  /// Returns the function that merges the values of a gauge from two nodes.
  static BinaryOperator<Double> ofCluster(String name) {
    return NOT_ADDED.contains(name) ? Math::max : Double::sum;
  }

  private void counter(String name, Administration broker, Counter counter) {
    counters.put(name, () -> broker.measurements().count(counter));
  }

  private static BufferPoolMXBean directMemory() {
    return ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class).stream()
        .filter(pool -> pool.getName().equals("direct"))
        .findFirst()
        .orElseThrow();
  }

  Map<String, LongSupplier> counters() {
    return Collections.unmodifiableMap(counters);
  }

  Map<String, DoubleSupplier> gauges() {
    return Collections.unmodifiableMap(gauges);
  }
}
