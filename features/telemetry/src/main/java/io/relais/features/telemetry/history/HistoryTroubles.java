package io.relais.features.telemetry.history;

import io.relais.api.HistoryStatus;
import io.relais.features.telemetry.alarm.TelemetryHealth;
import io.relais.node.feature.Trouble;
import io.relais.rules.history.Damage;
import io.relais.rules.history.History;
import io.relais.rules.history.PendingDeletion;
import io.relais.rules.rule.Rule;
import java.io.IOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/// Describes damage to the history, its missing points and its pending deletions to operators.
public final class HistoryTroubles {
  private HistoryTroubles() {}

  public static List<Trouble> of(History history) {
    List<Trouble> found = new ArrayList<>();
    try {
      for (Damage damage : history.damages()) {
        found.add(new Trouble(TelemetryHealth.HISTORY_DAMAGED, damage.subject(), damage.message()));
      }
    } catch (IOException e) {
      found.add(
          new Trouble(
              TelemetryHealth.HISTORY_DAMAGED, Rule.HISTORY, "its folder cannot be read: " + e));
    }
    // Raise one alarm for all pending deletions, because a default retention can apply to thousands
    // of measurements.
    List<PendingDeletion> pending = history.knownPendingDeletions();
    if (!pending.isEmpty()) {
      String others =
          pending.size() == 1
              ? ""
              : " 'relais ctl history pending' lists all %d measurements that are affected."
                  .formatted(pending.size());
      found.add(
          new Trouble(
              TelemetryHealth.DELETION_PENDING,
              Rule.HISTORY,
              describe(pending.getFirst()) + others));
    }
    return found;
  }

  public static List<Trouble> of(HistoryStatus status) {
    return status.state().equals(HistoryStatus.STALLED)
            || status.state().equals(HistoryStatus.PARTIAL)
        ? List.of(
            new Trouble(
                TelemetryHealth.HISTORY_INCOMPLETE, Rule.HISTORY, String.valueOf(status.detail())))
        : List.of();
  }

  public static String describe(PendingDeletion pending) {
    List<String> amounts = new ArrayList<>();
    if (pending.points() > 0) {
      amounts.add(count(pending.points(), "point", "points"));
    }
    if (pending.summaries() > 0) {
      amounts.add(count(pending.summaries(), "summary", "summaries"));
    }
    String data =
        "%s from %s to %s"
            .formatted(
                String.join(" and ", amounts),
                time(pending.fromMillis()),
                time(pending.belowMillis()));
    Long due = pending.dueMillis();
    if (due == null) {
      return "The system clock has jumped ahead by more than 30 days, which would expire %s in '%s'. Relais keeps that data. Correct the clock, or if it is right, run 'relais ctl history expire --trust-clock'."
          .formatted(data, pending.measurement());
    }
    return "The retention or summary retention of '%1$s' has become shorter, so %2$s will be %3$s at %4$s. To keep that data, restore the setting before then. To delete it now, run 'relais ctl history expire %1$s'."
        .formatted(
            pending.measurement(),
            data,
            pending.keepsSummaries() ? "reduced to summaries" : "deleted",
            time(due));
  }

  private static String count(long count, String singular, String plural) {
    return String.format(Locale.ROOT, "%,d %s", count, count == 1 ? singular : plural);
  }

  private static Instant time(long millis) {
    return Instant.ofEpochMilli(millis).truncatedTo(ChronoUnit.SECONDS);
  }
}
