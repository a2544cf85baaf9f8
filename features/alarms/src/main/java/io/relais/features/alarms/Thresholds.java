package io.relais.features.alarms;

import static java.util.Objects.requireNonNull;

import io.relais.broker.view.ControlCharacterUse;
import io.relais.cluster.health.NodeProblem;
import io.relais.node.config.AlarmsConfiguration;
import io.relais.node.feature.AlarmKind;
import io.relais.protocol.Topics;
import io.relais.runtime.Clock;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Compares a node's measurements with the thresholds in the `alarms` section. Counters must be
/// reported once per second. A threshold of 0 turns its alarm off.
///
/// Owner: the `relais-alarms` thread.
final class Thresholds {
  static final int RATE_SECONDS = 60;

  private static final double CLEAR = 0.9; // an alarm clears below this fraction of its threshold
  private static final int QUIET_SECONDS = 3;
  private static final int SYNC_SECONDS = 10;
  private static final int QUOTED_CHARS_MAX = 200;
  private static final long CONTROL_CHARACTERS_MILLIS = TimeUnit.HOURS.toMillis(1);

  /// The client and the reason of one event that an alarm counts, such as a refused login or a
  /// dropped message. It serves as an example in the alarm.
  record Cause(@Nullable String clientId, String reason) {}

  private final AlarmsConfiguration limits;
  private final Alarms alarms;
  private final Clock clock;
  private final RecentCount refused = new RecentCount(RATE_SECONDS);
  private final RecentCount dropped = new RecentCount(RATE_SECONDS);
  private final RecentCount syncs = new RecentCount(SYNC_SECONDS);
  private final RecentCount syncNanos = new RecentCount(SYNC_SECONDS);
  private double cpuPercent;

  Thresholds(AlarmsConfiguration limits, Alarms alarms, Clock clock) {
    this.limits = limits;
    this.alarms = alarms;
    this.clock = clock;
  }

  void onHeap(double liveBytes, double bytesMax) {
    percent(
        NodeAlarm.MEMORY_HIGH.kind,
        "bytes of heap in use (-Xmx in RELAIS_JVM_OPTIONS)",
        liveBytes,
        bytesMax,
        limits.heapPercent());
  }

  void onConnections(int open, int max) {
    percent(
        NodeAlarm.CONNECTIONS_HIGH.kind,
        "connections (limits.connections)",
        open,
        max,
        limits.connectionsPercent());
  }

  /// @param max the value that corresponds to 100 percent
  private void percent(AlarmKind name, String unit, double value, double max, int limit) {
    if (limit == 0 || max <= 0) {
      return;
    }
    double percent = 100 * value / max;
    above(
        name,
        null,
        percent,
        limit,
        () -> String.format(Locale.ROOT, "%.0f of %.0f %s, %.0f%%", value, max, unit, percent));
  }

  private void above(
      AlarmKind name,
      @Nullable String subject,
      double value,
      double threshold,
      Supplier<String> message) {
    alarms.report(
        name, subject, value >= threshold, value < threshold * CLEAR, value, threshold, message);
  }

  /// Checks the CPU load, as a moving average over about a minute.
  void onCpu(double current) {
    cpuPercent += (current - cpuPercent) / (RATE_SECONDS / 3.0);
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

  /// @param refuses whether the store refuses messages because this disk is nearly full
  void onDisk(Path folder, long freeBytes, boolean refuses) {
    long threshold = limits.diskFreeBytes();
    String effect = refuses ? "; Relais refuses messages that it has to store" : "";
    disk(
        refuses || freeBytes < threshold,
        !refuses && freeBytes > threshold / CLEAR,
        (double) freeBytes,
        () -> "%d MiB free on the disk of %s%s".formatted(freeBytes >> 20, folder, effect));
  }

  /// Raises an alarm for each other node whose full disk makes this node refuse messages. The alarm
  /// names the node with the full disk.
  void onFullNodes(List<NodeProblem> problems) {
    List<@Nullable String> subjects = new ArrayList<>();
    subjects.add(null); // null stands for the alarm about this node's own disk
    for (NodeProblem problem : problems) {
      if (problem.kind() == NodeProblem.Kind.FULL && limits.diskFreeBytes() > 0) {
        subjects.add(problem.node());
        alarms.report(NodeAlarm.DISK_NEARLY_FULL.kind, problem.node(), problem.message());
      }
    }
    alarms.keepOnly(NodeAlarm.DISK_NEARLY_FULL.kind, subjects);
  }

  void onDiskUnreadable(Path folder, IOException cause) {
    disk(
        true,
        false,
        0,
        () -> "cannot read the free space on the disk of %s: %s".formatted(folder, cause));
  }

  private void disk(boolean bad, boolean good, double free, Supplier<String> message) {
    if (limits.diskFreeBytes() == 0) {
      return;
    }
    alarms.report(
        NodeAlarm.DISK_NEARLY_FULL.kind,
        null,
        bad,
        good,
        free,
        (double) limits.diskFreeBytes(),
        message);
  }

  /// @param waitingNanos how long the current sync has taken so far
  void onSyncs(long total, long totalNanos, long waitingNanos) {
    syncs.add(total);
    syncNanos.add(totalNanos);
    if (limits.sync().isZero()) {
      return;
    }
    long mean = syncs.growth() == 0 ? 0 : syncNanos.growth() / syncs.growth();
    long millis = TimeUnit.NANOSECONDS.toMillis(Math.max(mean, waitingNanos));
    above(
        NodeAlarm.SYNC_SLOW.kind,
        null,
        (double) millis,
        (double) limits.sync().toMillis(),
        () ->
            "the store takes %d ms to write and sync, and acknowledgements wait for it"
                .formatted(millis));
  }

  void onStored(long value, long max, String unit, String limit) {
    if (limits.storePercent() == 0 || max <= 0) {
      return;
    }
    double percent = 100.0 * value / max;
    above(
        NodeAlarm.STORE_NEARLY_FULL.kind,
        limit,
        percent,
        limits.storePercent(),
        () -> "%d of %d %s (%s), %.0f%%".formatted(value, max, unit, limit, percent));
  }

  /// A program renews a short-lived certificate, usually when a third of its lifetime is left.
  void onListenerCertificate(String listener, String owner, Instant from, Instant at) {
    Duration lifetime = Duration.between(from, at);
    boolean isShort = lifetime.compareTo(limits.certificate().multipliedBy(5).dividedBy(2)) < 0;
    Duration notice =
        isShort && lifetime.isPositive() ? lifetime.dividedBy(4) : limits.certificate();
    onCertificate(
        listener,
        owner,
        from,
        at,
        notice,
        "replace its files, and Relais reads them without a restart");
  }

  void onCertificate(String subject, String owner, Instant from, Instant at, String advice) {
    onCertificate(subject, owner, from, at, limits.certificate(), advice);
  }

  private void onCertificate(
      String subject, String owner, Instant from, Instant at, Duration notice, String advice) {
    if (notice.isZero()) {
      return;
    }
    Duration left = Duration.between(clock.instant(), at);
    boolean isEarly = from.isAfter(clock.instant());
    boolean bad = isEarly || left.compareTo(notice) < 0;
    alarms.report(
        NodeAlarm.CERTIFICATE_EXPIRES.kind,
        subject,
        bad,
        !bad,
        left.toHours() / 24.0,
        notice.toHours() / 24.0,
        () ->
            isEarly
                ? "the certificate chain for %s is not valid before %s; check the clock of this machine"
                    .formatted(owner, from)
                : "the certificate chain for %s %s at %s; %s"
                    .formatted(owner, left.isNegative() ? "expired" : "expires", at, advice));
  }

  void onControlCharacters(@Nullable ControlCharacterUse last, long logTimeMillis) {
    boolean isRecent = last != null && logTimeMillis - last.millis() < CONTROL_CHARACTERS_MILLIS;
    alarms.report(
        NodeAlarm.CONTROL_CHARACTERS.kind,
        null,
        last == null ? null : last.clientId(),
        isRecent,
        !isRecent,
        0,
        0,
        () ->
            "the client %s has sent control characters in the topic %s or its properties, which breaks many subscribers; fix the client, delete its retained message, and set mqtt.control-characters: refuse"
                .formatted(quoted(requireNonNull(last).clientId()), quoted(last.topic())));
  }

  /// Quotes a string, and replaces control characters with escape sequences.
  static String quoted(String text) {
    var shown = new StringBuilder("'");
    text.codePoints()
        .limit(QUOTED_CHARS_MAX)
        .mapToObj(Character::toString)
        .map(
            character ->
                Topics.isPortable(character) ? character : escaped(character.codePointAt(0)))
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

  void onRefusedLogins(long total, Supplier<List<Cause>> sample) {
    refused.add(total);
    rate(
        NodeAlarm.CONNECTS_REFUSED.kind,
        refused,
        limits.refusedConnects(),
        "logins were refused",
        sample);
  }

  void onDrops(long total, Supplier<List<Cause>> sample) {
    dropped.add(total);
    rate(
        NodeAlarm.MESSAGES_DROPPED.kind,
        dropped,
        limits.droppedMessages(),
        "messages were dropped",
        sample);
  }

  private void rate(
      AlarmKind name,
      RecentCount count,
      int limit,
      String description,
      Supplier<List<Cause>> sample) {
    if (limit == 0) {
      return;
    }
    double rate = (double) count.growth() / RATE_SECONDS;
    boolean good = rate < limit * CLEAR;
    Cause cause =
        good
            ? null
            : sample.get().stream()
                .collect(Collectors.groupingBy(sampled -> sampled, Collectors.counting()))
                .entrySet()
                .stream()
                .max(Map.Entry.comparingByValue())
                .map(Map.Entry::getKey)
                .orElse(null);
    alarms.report(
        name,
        null,
        cause == null ? null : cause.clientId,
        rate >= limit,
        good,
        rate,
        limit,
        () -> {
          var text =
              new StringBuilder("%d %s in the last minute".formatted(count.growth(), description));
          if (count.quietSeconds() >= QUIET_SECONDS) {
            text.append(", but none in the last %d s".formatted(count.quietSeconds()));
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

  void onBlocked(String subject, String thread, long nanos) {
    if (limits.stall().isZero()) {
      return;
    }
    long millis = TimeUnit.NANOSECONDS.toMillis(nanos);
    above(
        NodeAlarm.NODE_STALLS.kind,
        subject,
        (double) millis,
        (double) limits.stall().toMillis(),
        () -> "%s has been blocked for %d ms".formatted(thread, millis));
  }
}
