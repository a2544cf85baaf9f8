package io.relais.features.alarms;

import io.relais.broker.administration.BacklogNames;
import io.relais.broker.client.ConnectionControl;
import io.relais.features.alarms.QueueCapacity.Fill;
import io.relais.features.alarms.QueueTrends.Trend;
import io.relais.node.feature.AlarmKind;
import io.relais.node.feature.Trouble;
import io.relais.storage.StoredQueue;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Decides which stored queues need an alarm, and words the alarms.
///
/// Owner: one thread at a time. Limits: [#ALARMS_MAX] alarms for each tenant, and as many for the
/// queues without a tenant, because a fleet that goes offline has thousands of long queues. Bridges
/// do not count, because only the configuration creates them.
final class QueueAlarms {
  static final AlarmKind FILLING = AlarmKind.warning("queue-filling").after(3, 1);
  static final AlarmKind FULL = AlarmKind.critical("queue-full");
  static final int ALARMS_MAX = 10;

  // An alarm clears below these fractions of its threshold. A slow consumer of a full queue makes
  // room for a few messages at a time, which must not clear the alarm.
  private static final double CLEAR_FILLING = 0.9;
  private static final double CLEAR_FULL = 0.95;

  private static final List<String> SIZES = List.of("bytes", "KiB", "MiB", "GiB", "TiB", "PiB");

  record Due(AlarmKind kind, Trend trend) {
    StoredQueue queue() {
      return trend.fill().queue();
    }
  }

  private Map<Long, AlarmKind> active = Map.of();

  /// Chooses the queues that need an alarm. Full queues come first, and then the queues that
  /// already have an alarm, so that similar queues do not displace each other.
  List<Due> choose(List<Trend> trends) {
    List<Due> all = new ArrayList<>();
    for (Trend trend : trends) {
      AlarmKind kind = kindOf(trend.fill());
      if (kind != null) {
        all.add(new Due(kind, trend));
      }
    }
    all.sort(
        Comparator.comparing((Due due) -> due.kind.equals(FULL))
            .thenComparing(due -> due.kind.equals(active.get(due.queue().id())))
            .thenComparingDouble(due -> due.trend.fill().fraction())
            .reversed());
    Map<String, Integer> countByTenant = new HashMap<>();
    Map<Long, AlarmKind> next = new HashMap<>();
    List<Due> chosen = new ArrayList<>();
    for (Due due : all) {
      String tenant = Objects.requireNonNullElse(due.trend.fill().tenant(), "");
      if (due.trend.fill().isOfBridge()
          || countByTenant.merge(tenant, 1, Integer::sum) <= ALARMS_MAX) {
        chosen.add(due);
        next.put(due.queue().id(), due.kind);
      }
    }
    active = next;
    return chosen;
  }

  private @Nullable AlarmKind kindOf(Fill fill) {
    if (!fill.queue().isCollecting()) {
      return null; // The queue cannot grow, and refuses nobody.
    }
    AlarmKind before = active.get(fill.queue().id());
    if (!fill.drops()
        && (fill.isFull() || (FULL.equals(before) && fill.fraction() >= CLEAR_FULL))) {
      return FULL;
    }
    boolean staysActive =
        before != null && fill.queue().bytes() >= fill.alarmBytes() * CLEAR_FILLING;
    return fill.needsAlarm() || staysActive ? FILLING : null;
  }

  /// @param oldestTopic the topic of the queue's first message, or null if it is unknown
  static Trouble trouble(Due due, @Nullable String oldestTopic, Instant now) {
    StoredQueue queue = due.queue();
    Fill fill = due.trend.fill();
    String message =
        String.format(
            Locale.ROOT,
            "%s holds %d messages (%s). The oldest%s has waited for at least %s. %s. %s",
            description(queue),
            queue.messages(),
            size((double) queue.bytes()),
            oldestTopic == null ? "" : ", on the topic " + Thresholds.quoted(oldestTopic) + ",",
            time(due.trend.age()),
            outlook(due, now),
            fill.isOfBridge()
                ? "Fix the bridge, or make more room; 'relais ctl bridges' shows its last error"
                : "Let a consumer read the queue, or delete it; 'relais ctl queues longest' lists the longest queues");
    double thresholdBytes = due.kind.equals(FULL) ? fill.fullBytes() : fill.alarmBytes();
    return new Trouble(
        due.kind,
        subject(queue),
        (double) queue.messages(),
        Math.rint(thresholdBytes * queue.messages() / queue.bytes()),
        message);
  }

  /// Clients choose the names, and subjects appear in the log. A name that had to be shortened or
  /// escaped gets the queue's ID, so that it stays unique.
  private static String subject(StoredQueue queue) {
    String quoted = Thresholds.quoted(queue.name());
    return quoted.equals("'" + queue.name() + "'") ? queue.name() : quoted + " #" + queue.id();
  }

  private static String description(StoredQueue queue) {
    String name = Thresholds.quoted(queue.name());
    return switch (QueueWatch.kindOf(queue)) {
      case SESSION -> "the queue of the client " + name;
      case BRIDGE -> "the backlog of the bridge " + Thresholds.quoted(bridgeOf(queue));
      case SHARE -> "the queue of the shared group " + name;
      case QUEUE -> "the queue " + name;
    };
  }

  private static String bridgeOf(StoredQueue queue) {
    return BacklogNames.configuredName(
        queue.name().substring(ConnectionControl.BRIDGE_PREFIX.length()));
  }

  private static String outlook(Due due, Instant now) {
    Fill fill = due.trend.fill();
    String limit = limit(fill);
    if (due.kind.equals(FULL)) {
      return "The queue is full (%s), so publishers of QoS 1 and 2 messages on its topics are refused"
          .formatted(limit);
    }
    if (fill.isFull()) {
      return "The queue is full (%s), and drops its oldest messages".formatted(limit);
    }
    String effect = fill.drops() ? "drops its oldest messages" : "refuses publishers";
    String capacity =
        "at about %s (%s), and then %s".formatted(size(fill.fullBytes()), limit, effect);
    Duration left = due.trend.untilFull();
    if (left == null) {
      return "The queue is not growing now. It will be full " + capacity;
    }
    if (left.equals(QueueTrends.FORECAST_MAX)) {
      return "At this rate, the queue will be full in more than ten years, " + capacity;
    }
    // The date stays true in the alarm history, and on the other nodes.
    return "At this rate, the queue will be full in %s (%s), %s"
        .formatted(time(left), now.plus(left).truncatedTo(ChronoUnit.SECONDS), capacity);
  }

  private static String limit(Fill fill) {
    return switch (fill.limit()) {
      case ROOM -> "four times the room that is left in the store";
      case STORE -> "limits.store-bytes";
      case TENANT -> "tenants." + fill.tenant() + ".stored-bytes";
      case MESSAGES -> "limits.queue-messages";
      case BYTES -> "limits.queue-bytes";
    };
  }

  private static String time(Duration duration) {
    return AlarmFormatter.ENGLISH.time(Math.max(1, duration.toSeconds()));
  }

  private static String size(double bytes) {
    int unit = 0;
    double count = bytes;
    while (count >= 10 * 1_024 && unit < SIZES.size() - 1) {
      count /= 1_024;
      unit++;
    }
    return Math.round(count) + " " + SIZES.get(unit);
  }
}
