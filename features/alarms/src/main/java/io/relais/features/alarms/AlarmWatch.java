package io.relais.features.alarms;

import static java.util.Objects.requireNonNull;

import io.relais.api.Listener;
import io.relais.broker.Administration;
import io.relais.broker.access.Authentication.SourceCounts;
import io.relais.broker.count.Counter;
import io.relais.broker.device.DeviceFacts;
import io.relais.broker.view.ControlCharacterUse;
import io.relais.cluster.ClusterControl;
import io.relais.cluster.ClusterView;
import io.relais.cluster.SyncTimes;
import io.relais.node.Node;
import io.relais.node.feature.AlarmKind;
import io.relais.node.feature.ProcessLoad;
import io.relais.protocol.Topics;
import io.relais.runtime.Clock;
import io.relais.server.config.AlarmsConfiguration;
import io.relais.server.config.ListenerConfiguration;
import io.relais.storage.StateSizes;
import io.relais.storage.StoreLimits;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Checks every second whether something is wrong, and reports it to [Alarms].
///
/// Owner: the thread `relais-alarms`.
final class AlarmWatch {
  private static final double CLEAR = 0.9; // of a threshold: what is below is good
  private static final String OF_CLUSTER = "cluster.tls"; // the subject of an alarm
  private static final int RATE_SECONDS = 60;
  private static final int QUIET_SECONDS = 3;
  private static final int SYNC_SECONDS = 10;
  private static final int DISK_EACH_SECONDS = 5;
  private static final int QUOTED_CHARS_MAX = 200;
  private static final long CONTROL_CHARACTERS_MILLIS = TimeUnit.HOURS.toMillis(1);

  /// The newest values of a counter, one for each second.
  private static final class Sums {
    private final long[] values;
    private long seen;
    private long quietSeconds;

    Sums(int seconds) {
      values = new long[seconds + 1];
    }

    void add(long sum) {
      quietSeconds = sum == values[Math.floorMod(seen - 1, values.length)] ? quietSeconds + 1 : 0;
      values[(int) (seen++ % values.length)] = sum;
    }

    /// How much the counter has grown since the oldest value.
    long grown() {
      long newest = values[(int) ((seen - 1) % values.length)];
      return newest - values[(int) (Math.max(0, seen - values.length) % values.length)];
    }
  }

  /// Measures how long a thread takes to run a new task.
  private final class Ping {
    private final Supplier<CompletableFuture<?>> reach;
    private long sentNanos;
    private volatile long cameNanos;
    private volatile boolean onTheWay;

    Ping(Supplier<CompletableFuture<?>> reach) {
      this.reach = reach;
    }

    /// The time of the last measurement, or of the current one if that is not finished.
    long lookNanos() {
      long took = onTheWay ? clock.nanos() - sentNanos : cameNanos;
      if (!onTheWay) {
        onTheWay = true;
        sentNanos = clock.nanos();
        long sent = sentNanos;
        var _ =
            reach
                .get()
                .whenComplete(
                    (done, failed) -> {
                      cameNanos = clock.nanos() - sent;
                      onTheWay = false;
                    });
      }
      return took;
    }
  }

  private final Administration broker;
  private final Node node;
  private final Clock clock;
  private final AlarmsConfiguration limits;
  private final @Nullable Path data;
  private final ProcessLoad load;
  private final Alarms alarms;
  private final List<Ping> pings = new ArrayList<>();
  private final Sums refused = new Sums(RATE_SECONDS);
  private final Sums dropped = new Sums(RATE_SECONDS);
  private final Sums syncs = new Sums(SYNC_SECONDS);
  private final Sums syncNanos = new Sums(SYNC_SECONDS);
  private CompletableFuture<List<DeviceFacts>> devices =
      CompletableFuture.completedFuture(List.of());
  private List<Cause> refusalSample = List.of();
  private double cpuPercent;
  private long seconds;

  AlarmWatch(Node node, Alarms alarms) {
    this.node = node;
    this.broker = node.broker().administration();
    this.clock = node.clock();
    this.limits = node.configuration().alarms();
    this.data = node.data();
    this.load = new ProcessLoad(clock);
    this.alarms = alarms;
    for (int i = 0; i <= broker.measurements().loops(); i++) {
      int index = i;
      pings.add(new Ping(() -> broker.measurements().reach(index)));
    }
  }

  void check() {
    if (ProcessLoad.isMeasurable()) {
      memory();
      cpu();
    }
    if (seconds % DISK_EACH_SECONDS == 0) {
      disk();
    }
    sync();
    percent(
        NodeAlarm.CONNECTIONS_HIGH.kind,
        "connections (limits.connections)",
        broker.measurements().connections(),
        broker.measurements().connectionsMax(),
        limits.connectionsPercent());
    store();
    boolean shouldBeOpen = node.isReady();
    List<Listener> open = node.describeListeners();
    certificates(open);
    if (shouldBeOpen) {
      listeners(open);
    }
    directories();
    controlCharacters();
    rates();
    stall();
    seconds++;
  }

  private void memory() {
    percent(
        NodeAlarm.MEMORY_HIGH.kind,
        "bytes of heap in use (-Xmx in RELAIS_JVM_OPTIONS)",
        ProcessLoad.heapLiveBytes(),
        (double) Runtime.getRuntime().maxMemory(),
        limits.heapPercent());
  }

  /// @param most the value of 100 percent
  private void percent(AlarmKind name, String of, double value, double most, int limit) {
    if (limit == 0 || most <= 0) {
      return;
    }
    double percent = 100 * value / most;
    above(
        name,
        null,
        percent,
        limit,
        () -> String.format(Locale.ROOT, "%.0f of %.0f %s, %.0f%%", value, most, of, percent));
  }

  private void above(
      AlarmKind name,
      @Nullable String subject,
      double value,
      double threshold,
      Supplier<String> message) {
    alarms.see(
        name, subject, value >= threshold, value < threshold * CLEAR, value, threshold, message);
  }

  private void disk() {
    if (data == null || limits.diskFreeBytes() == 0) {
      return;
    }
    Path of = data;
    long threshold = limits.diskFreeBytes();
    long free;
    try {
      free = Files.getFileStore(of).getUsableSpace();
    } catch (IOException e) {
      disk(
          true,
          false,
          0,
          () -> "cannot read the free space on the disk of %s: %s".formatted(of, e));
      return;
    }
    boolean refuses = broker.store().isDiskFull();
    String effect =
        !refuses
            ? ""
            : broker.store().isDiskFullElsewhere()
                ? "; the disk of another node is nearly full, so Relais refuses messages that it has to store"
                : "; Relais refuses messages that it has to store";
    disk(
        refuses || free < threshold,
        !refuses && free > threshold / CLEAR,
        (double) free,
        () -> "%d MiB free on the disk of %s%s".formatted(free >> 20, of, effect));
  }

  private void disk(boolean bad, boolean good, double free, Supplier<String> message) {
    alarms.see(
        NodeAlarm.DISK_NEARLY_FULL.kind,
        null,
        bad,
        good,
        free,
        (double) limits.diskFreeBytes(),
        message);
  }

  private void sync() {
    SyncTimes times = broker.store().syncs();
    syncs.add(times.count());
    syncNanos.add(times.nanos());
    if (limits.sync().isZero()) {
      return;
    }
    ClusterView cluster = broker.store().cluster();
    long ofLog = cluster == null ? 0 : cluster.diskWait().toNanos();
    long mean = syncs.grown() == 0 ? 0 : syncNanos.grown() / syncs.grown();
    long millis =
        TimeUnit.NANOSECONDS.toMillis(Math.max(mean, Math.max(times.underWayNanos(), ofLog)));
    above(
        NodeAlarm.SYNC_SLOW.kind,
        null,
        (double) millis,
        (double) limits.sync().toMillis(),
        () ->
            "the store takes %d ms to write and sync, and acknowledgements wait for it"
                .formatted(millis));
  }

  private void store() {
    StateSizes sizes = broker.store().sizes();
    StoreLimits most = broker.store().limits();
    percent(sizes.sessions(), most.sessions(), "sessions", "limits.sessions");
    percent(sizes.heapBytes(), most.heapBytes(), "bytes", "heap for sessions");
    percent(sizes.bytes(), most.totalBytes(), "bytes", "limits.store-bytes");
    percent(
        sizes.retainedMessages(),
        most.retainedMessages(),
        "retained messages",
        "limits.retained-messages");
    percent(
        sizes.delayedMessages(),
        most.delayedMessages(),
        "delayed messages",
        "limits.delayed-messages");
  }

  private void percent(long value, long most, String what, String limit) {
    if (limits.storePercent() == 0 || most <= 0) {
      return;
    }
    double percent = 100.0 * value / most;
    above(
        NodeAlarm.STORE_NEARLY_FULL.kind,
        limit,
        percent,
        limits.storePercent(),
        () -> "%d of %d %s (%s), %.0f%%".formatted(value, most, what, limit, percent));
  }

  private void certificates(List<Listener> open) {
    if (limits.certificate().isZero()) {
      return;
    }
    List<String> subjects = new ArrayList<>(List.of(OF_CLUSTER));
    for (Listener one : open) {
      var certificate = one.certificate();
      if (certificate != null && !isRenewed(one.name())) {
        subjects.add(one.name());
        expiry(
            one.name(),
            certificate.subject(),
            Objects.requireNonNullElse(certificate.validFrom(), Instant.EPOCH),
            certificate.expiresAt(),
            "replace its files, and Relais reads them without a restart");
      }
    }
    alarms.keepOnly(NodeAlarm.CERTIFICATE_EXPIRES.kind, subjects);
    ClusterControl control = broker.store().control();
    X509Certificate own = control == null ? null : control.certificate();
    if (own != null) {
      expiry(
          OF_CLUSTER,
          own.getSubjectX500Principal().getName(),
          own.getNotBefore().toInstant(),
          own.getNotAfter().toInstant(),
          "without it, the nodes cannot connect to each other; renew it with `relais certs --cluster NODES --renew` or `relais manager renew`");
    }
  }

  private boolean isRenewed(String listener) {
    return node.configuration().listeners().stream()
        .anyMatch(keys -> keys.usesAcme() && keys.name().equals(listener));
  }

  private void expiry(String subject, String owner, Instant from, Instant at, String advice) {
    Duration left = Duration.between(clock.instant(), at);
    boolean isEarly = from.isAfter(clock.instant());
    boolean bad = isEarly || left.compareTo(limits.certificate()) < 0;
    alarms.see(
        NodeAlarm.CERTIFICATE_EXPIRES.kind,
        subject,
        bad,
        !bad,
        left.toHours() / 24.0,
        (double) limits.certificate().toDays(),
        () ->
            isEarly
                ? "the certificate chain for %s is not valid before %s; check the clock of this machine"
                    .formatted(owner, from)
                : "the certificate chain for %s %s at %s; %s"
                    .formatted(owner, left.isNegative() ? "expired" : "expires", at, advice));
  }

  private void listeners(List<Listener> open) {

    List<String> serving = open.stream().map(Listener::name).toList();
    List<String> wanted =
        node.configuration().listeners().stream().map(ListenerConfiguration::name).toList();
    alarms.keepOnly(NodeAlarm.LISTENER_DOWN.kind, wanted);
    for (String name : wanted) {
      boolean down = !serving.contains(name);
      alarms.see(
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
      alarms.see(
          NodeAlarm.DIRECTORY_FAILING.kind,
          source.name(),
          problem != null,
          problem == null,
          0,
          0,
          () -> "Relais cannot check logins: " + problem);
    }
  }

  private void controlCharacters() {
    ControlCharacterUse last = broker.measurements().controlCharacters();
    boolean isRecent =
        last != null && broker.store().logTimeMillis() - last.millis() < CONTROL_CHARACTERS_MILLIS;
    alarms.see(
        NodeAlarm.CONTROL_CHARACTERS.kind,
        null,
        last == null ? null : last.clientId(),
        isRecent,
        !isRecent,
        0,
        0,
        () ->
            "the client %s has sent control characters in the topic %s or its properties, at which many subscribers fail; mend the client, delete its retained message, and set mqtt.control-characters: refuse"
                .formatted(quoted(requireNonNull(last).clientId()), quoted(last.topic())));
  }

  /// With escapes in place of control characters.
  private static String quoted(String text) {
    var shown = new StringBuilder("'");
    text.codePoints()
        .limit(QUOTED_CHARS_MAX)
        .mapToObj(Character::toString)
        .map(one -> Topics.isPortable(one) ? one : escaped(one.codePointAt(0)))
        .forEach(shown::append);
    return shown.append("'").toString();
  }

  private static String escaped(int character) {
    return switch (character) {
      case '\r' -> "\\r";
      case '\n' -> "\\n";
      case '\t' -> "\\t";
      default -> "\\u%04x".formatted(character);
    };
  }

  private void rates() {
    refused.add(broker.measurements().count(Counter.REFUSED_CONNECTS));
    dropped.add(broker.measurements().droppedMessages() - expired());
    rate(
        NodeAlarm.CONNECTS_REFUSED.kind,
        refused,
        limits.refusedConnects(),
        "logins were refused",
        this::refusalCauses);
    rate(
        NodeAlarm.MESSAGES_DROPPED.kind,
        dropped,
        limits.droppedMessages(),
        "messages were dropped",
        this::dropCauses);
  }

  private long expired() {
    return broker.measurements().count(Counter.DROPPED_EXPIRED);
  }

  /// A sample of what an alarm counts.
  private record Cause(@Nullable String clientId, String reason) {}

  /// The client that was refused last. The loops answer by the next check, so that a stalled one
  /// delays no alarm.
  private List<Cause> refusalCauses() {
    if (devices.isDone()) {
      refusalSample =
          devices.isCompletedExceptionally()
              ? List.of()
              : devices.join().stream()
                  .filter(one -> one.refusedLogin() != null)
                  .max(Comparator.comparingLong(one -> requireNonNull(one.refusedLogin()).millis()))
                  .map(
                      one -> new Cause(one.clientId(), requireNonNull(one.refusedLogin()).reason()))
                  .stream()
                  .toList();
      devices = broker.devices().remembered();
    }
    return refusalSample;
  }

  private List<Cause> dropCauses() {
    long since = clock.millis() - TimeUnit.SECONDS.toMillis(RATE_SECONDS);
    return broker.history().drops().stream()
        .filter(one -> one.timeMillis() >= since && one.reason() != Counter.DROPPED_EXPIRED)
        .map(
            one ->
                new Cause(
                    one.clientId() == null
                            || one.clientId().startsWith("$share/")
                            || one.clientId().startsWith("$queue/")
                        ? one.publisher()
                        : one.clientId(),
                    one.reason().reason()))
        .toList();
  }

  private void rate(
      AlarmKind name, Sums sums, int limit, String what, Supplier<List<Cause>> sample) {
    if (limit == 0) {
      return;
    }
    double rate = (double) sums.grown() / RATE_SECONDS;
    boolean good = rate < limit * CLEAR;
    Cause cause =
        good
            ? null
            : sample.get().stream()
                .collect(Collectors.groupingBy(one -> one, Collectors.counting()))
                .entrySet()
                .stream()
                .max(Map.Entry.comparingByValue())
                .map(Map.Entry::getKey)
                .orElse(null);
    alarms.see(
        name,
        null,
        cause == null ? null : cause.clientId,
        rate >= limit,
        good,
        rate,
        limit,
        () -> {
          var text = new StringBuilder("%d %s in the last minute".formatted(sums.grown(), what));
          if (sums.quietSeconds >= QUIET_SECONDS) {
            text.append(", but none in the last %d s".formatted(sums.quietSeconds));
          }
          if (cause != null) {
            text.append("; for example: ")
                .append(cause.reason)
                .append(
                    cause.clientId == null
                        ? ""
                        : ", which affects the client '" + cause.clientId + "'");
          }
          return text.toString();
        });
  }

  private void stall() {
    if (limits.stall().isZero()) {
      return;
    }
    for (int i = 0; i < pings.size(); i++) {
      long millis = TimeUnit.NANOSECONDS.toMillis(pings.get(i).lookNanos());
      boolean applier = i == pings.size() - 1;
      above(
          NodeAlarm.NODE_STALLS.kind,
          applier ? "store" : "loop-" + i,
          (double) millis,
          (double) limits.stall().toMillis(),
          () ->
              "%s has been blocked for %d ms"
                  .formatted(applier ? "the thread of the store" : "an event loop", millis));
    }
  }

  /// A moving average over about a minute.
  private void cpu() {
    cpuPercent += (load.cpuPercent() - cpuPercent) / (RATE_SECONDS / 3.0);
    if (limits.cpuPercent() > 0) {
      double percent = cpuPercent;
      above(
          NodeAlarm.CPU_HIGH.kind,
          null,
          percent,
          limits.cpuPercent(),
          () -> String.format(Locale.ROOT, "%.0f%% processor usage", percent));
    }
  }
}
