package io.relais.features.alarms;

import static java.util.Objects.requireNonNull;

import io.relais.api.Listener;
import io.relais.broker.access.Authentication.SourceCounts;
import io.relais.broker.administration.Administration;
import io.relais.broker.administration.Measurements;
import io.relais.broker.count.Counter;
import io.relais.broker.count.Drop;
import io.relais.broker.device.DeviceFacts;
import io.relais.cluster.ClusterControl;
import io.relais.cluster.ordering.ClusterView;
import io.relais.cluster.state.SyncTimes;
import io.relais.features.alarms.Thresholds.Cause;
import io.relais.node.config.Configuration;
import io.relais.node.config.ListenerConfiguration;
import io.relais.node.feature.ProcessLoad;
import io.relais.node.listener.ListenerStatus;
import io.relais.runtime.Clock;
import io.relais.storage.StateSizes;
import io.relais.storage.StoreLimits;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Measures the node every second. [Thresholds] decides which values are too high or too low.
///
/// Owner: the thread `relais-alarms`.
final class AlarmWatch {
  // the name by which alarms refer to the cluster certificate
  private static final String CLUSTER_SUBJECT = "cluster.tls";
  private static final int DISK_CHECK_SECONDS = 5;
  private static final Set<Counter> REFUSING =
      Set.of(
          Counter.DROPPED_NO_ROOM,
          Counter.DROPPED_QUEUE_FULL,
          Counter.DROPPED_STORE_FULL,
          Counter.DROPPED_TENANT_FULL,
          Counter.DROPPED_DISK_FULL);

  /// Measures how long a thread takes to run a new task.
  private final class Ping {
    private final Supplier<CompletableFuture<?>> reach;
    private long sentNanos;
    private volatile long lastLatencyNanos;
    private volatile boolean inFlight;

    Ping(Supplier<CompletableFuture<?>> reach) {
      this.reach = reach;
    }

    /// Returns the latency of the last ping, or the time elapsed so far if a ping is still in
    /// flight. Starts a new ping if none is in flight.
    long sampleNanos() {
      long took = inFlight ? clock.nanos() - sentNanos : lastLatencyNanos;
      if (!inFlight) {
        inFlight = true;
        sentNanos = clock.nanos();
        long sent = sentNanos;
        var unused =
            reach
                .get()
                .whenComplete(
                    (done, failed) -> {
                      lastLatencyNanos = clock.nanos() - sent;
                      inFlight = false;
                    });
      }
      return took;
    }
  }

  private final Administration broker;
  private final ListenerStatus listenerStatus;
  private final Supplier<Configuration> configuration;
  private final Clock clock;
  private final Thresholds thresholds;
  private final @Nullable Path data;
  private final @Nullable ProcessLoad load;
  private final Alarms alarms;
  private final List<Ping> pings = new ArrayList<>();
  private CompletableFuture<List<DeviceFacts>> devices =
      CompletableFuture.completedFuture(List.of());
  private List<Cause> refusalSample = List.of();
  // cached: looking it up reads the list of mounted file systems
  private @Nullable FileStore fileSystem;
  private long seconds;

  AlarmWatch(
      Administration broker,
      ListenerStatus listenerStatus,
      Supplier<Configuration> configuration,
      @Nullable Path data,
      Clock clock,
      Alarms alarms) {
    this.listenerStatus = listenerStatus;
    this.configuration = configuration;
    this.broker = broker;
    this.clock = clock;
    this.thresholds = new Thresholds(configuration.get().alarms(), alarms, clock);
    this.data = data;
    this.load = ProcessLoad.isMeasurable() ? new ProcessLoad(clock) : null;
    this.alarms = alarms;
    for (int i = 0; i <= broker.measurements().loops(); i++) {
      int index = i;
      pings.add(new Ping(() -> broker.measurements().reach(index)));
    }
  }

  void check() {
    Measurements measured = broker.measurements();
    if (load != null) {
      thresholds.onHeap(load.heapLiveBytes(), (double) Runtime.getRuntime().maxMemory());
      thresholds.onCpu(load.cpuPercent());
    }
    if (data != null && seconds % DISK_CHECK_SECONDS == 0) {
      disk(data);
    }
    thresholds.onFullNodes(broker.store().nodeProblems());
    sync();
    thresholds.onConnections(measured.connections(), measured.connectionsMax());
    store();
    boolean shouldBeOpen = listenerStatus.isReady();
    List<Listener> open = listenerStatus.describeListeners();
    certificates(open);
    if (shouldBeOpen) {
      listeners(open);
    }
    directories();
    thresholds.onControlCharacters(measured.controlCharacters(), broker.store().logTimeMillis());
    thresholds.onRefusedLogins(measured.count(Counter.REFUSED_CONNECTS), this::refusalCauses);
    thresholds.onDrops(
        measured.droppedWithoutRefusal() - measured.count(Counter.DROPPED_EXPIRED),
        this::dropCauses);
    stall();
    seconds++;
  }

  private void disk(Path folder) {
    try {
      if (fileSystem == null) {
        fileSystem = Files.getFileStore(folder);
      }
      thresholds.onDisk(
          folder,
          fileSystem.getUsableSpace(),
          broker.store().isDiskFull() && !broker.store().isDiskFullElsewhere());
    } catch (IOException e) {
      thresholds.onDiskUnreadable(folder, e);
    }
  }

  private void sync() {
    SyncTimes times = broker.store().syncs();
    ClusterView cluster = broker.store().cluster();
    long logWaitNanos = cluster == null ? 0 : cluster.diskWait().toNanos();
    thresholds.onSyncs(times.count(), times.nanos(), Math.max(times.underWayNanos(), logWaitNanos));
  }

  private void store() {
    StateSizes sizes = broker.store().sizes();
    StoreLimits limits = broker.store().limits();
    thresholds.onStored(sizes.sessions(), limits.sessions(), "sessions", "limits.sessions");
    thresholds.onStored(sizes.wholeHeapBytes(), limits.heapBytes(), "bytes", "heap for sessions");
    thresholds.onStored(
        broker.measurements().clientBytes(),
        broker.measurements().clientBytesMax(),
        "bytes",
        "heap for connected clients");
    thresholds.onStored(
        sizes.tablesHeapBytes(), sizes.tablesHeapBytesMax(), "bytes", "heap for the store");
    thresholds.onStored(sizes.bytes(), limits.totalBytes(), "bytes", "limits.store-bytes");
    thresholds.onStored(
        sizes.retainedMessages(),
        limits.retainedMessages(),
        "retained messages",
        "limits.retained-messages");
    thresholds.onStored(
        sizes.delayedMessages(),
        limits.delayedMessages(),
        "delayed messages",
        "limits.delayed-messages");
  }

  private void certificates(List<Listener> open) {
    List<String> subjects = new ArrayList<>(List.of(CLUSTER_SUBJECT));
    for (Listener listener : open) {
      var certificate = listener.certificate();
      if (certificate != null && !isRenewed(listener.name())) {
        subjects.add(listener.name());
        thresholds.onListenerCertificate(
            listener.name(),
            certificate.subject(),
            Objects.requireNonNullElse(certificate.validFrom(), Instant.EPOCH),
            certificate.expiresAt());
      }
    }
    alarms.keepOnly(NodeAlarm.CERTIFICATE_EXPIRES.kind, subjects);
    ClusterControl control = broker.store().control();
    X509Certificate clusterCertificate = control == null ? null : control.certificate();
    if (clusterCertificate != null) {
      thresholds.onCertificate(
          CLUSTER_SUBJECT,
          clusterCertificate.getSubjectX500Principal().getName(),
          clusterCertificate.getNotBefore().toInstant(),
          clusterCertificate.getNotAfter().toInstant(),
          "without it, the nodes cannot connect to each other; renew it with `relais certs --cluster NODES --renew` or `relais manager renew`");
    }
  }

  private boolean isRenewed(String listener) {
    return configuration.get().listeners().stream()
        .anyMatch(keys -> keys.usesAcme() && keys.name().equals(listener));
  }

  private void listeners(List<Listener> open) {

    List<String> serving = open.stream().map(Listener::name).toList();
    List<String> configured =
        configuration.get().listeners().stream().map(ListenerConfiguration::name).toList();
    alarms.keepOnly(NodeAlarm.LISTENER_DOWN.kind, configured);
    for (String name : configured) {
      boolean down = !serving.contains(name);
      alarms.report(
          NodeAlarm.LISTENER_DOWN.kind,
          name,
          down,
          !down,
          0,
          1,
          () -> "the listener is configured but does not work; see the log");
    }
  }

  private void directories() {
    List<SourceCounts> sources = broker.access().authentication();
    alarms.keepOnly(
        NodeAlarm.DIRECTORY_FAILING.kind, sources.stream().map(SourceCounts::name).toList());
    for (SourceCounts source : sources) {
      String problem = source.problem();
      alarms.report(
          NodeAlarm.DIRECTORY_FAILING.kind,
          source.name(),
          problem != null,
          problem == null,
          0,
          0,
          () -> "Relais cannot check logins: " + problem);
    }
  }

  /// Returns the client whose login was refused most recently. This method does not wait for the
  /// event loops, so that a stalled loop does not delay any alarm. It returns the result of the
  /// last completed query, and starts a new query if none is running.
  private List<Cause> refusalCauses() {
    if (devices.isDone()) {
      refusalSample =
          devices.isCompletedExceptionally()
              ? List.of()
              : devices.join().stream()
                  .filter(device -> device.refusedLogin() != null)
                  .max(
                      Comparator.comparingLong(
                          device -> requireNonNull(device.refusedLogin()).millis()))
                  .map(
                      device ->
                          new Cause(
                              device.clientId(), requireNonNull(device.refusedLogin()).reason()))
                  .stream()
                  .toList();
      devices = broker.devices().remembered();
    }
    return refusalSample;
  }

  private List<Cause> dropCauses() {
    long since =
        broker.store().logTimeMillis() - TimeUnit.SECONDS.toMillis(Thresholds.RATE_SECONDS);
    return broker.history().drops().stream()
        .filter(drop -> drop.timeMillis() >= since && drop.reason() != Counter.DROPPED_EXPIRED)
        .filter(drop -> !isRefusal(drop))
        .map(
            drop ->
                new Cause(
                    drop.clientId() == null
                            || drop.clientId().startsWith("$share/")
                            || drop.clientId().startsWith("$queue/")
                        ? drop.publisher()
                        : drop.clientId(),
                    drop.reason().reason()))
        .toList();
  }

  /// A limit that stops a QoS 1 or 2 message for all subscribers refuses its publisher.
  private static boolean isRefusal(Drop drop) {
    return drop.clientId() == null && drop.qos() > 0 && REFUSING.contains(drop.reason());
  }

  private void stall() {
    for (int i = 0; i < pings.size() - 1; i++) {
      thresholds.onBlocked("loop-" + i, "an event loop", pings.get(i).sampleNanos());
    }
    thresholds.onBlocked("store", "the store thread", pings.getLast().sampleNanos());
  }
}
