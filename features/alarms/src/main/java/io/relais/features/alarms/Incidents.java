package io.relais.features.alarms;

import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_NULL;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.relais.api.Alarm;
import io.relais.broker.control.DocumentCollection;
import io.relais.broker.control.DocumentStore;
import io.relais.node.feature.Trouble;
import io.relais.runtime.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Tracks, for each ongoing problem (an incident), which channels were notified and whether the
/// alarm was acknowledged or muted. An alarm that is raised again under a new ID, as after a crash
/// of its node, remains the same incident.
///
/// Owner: any thread; calls may block. Only the leader's [Notifier] writes the [Incident] records.
public final class Incidents {
  /// @param origin the data rule, condition and time series that raised the alarm, or null for an
  ///   alarm about Relais itself
  /// @param told the notification channels that have been notified, or for which a notification is
  ///   queued
  /// @param notifiedMillis when the last notification was queued, by the store's clock. Null for an
  ///   alarm about Relais itself, and while nodes may run version 1, which cannot read it
  record Incident(
      String title,
      Trouble.@Nullable Origin origin,
      Alarm.@Nullable Watch watch,
      Set<String> told,
      @JsonInclude(NON_NULL) @Nullable Long notifiedMillis) {}

  final DocumentCollection<Incident> open;
  private final DocumentCollection<String> acknowledged;
  private final DocumentCollection<Instant> muted;
  private final Clock clock;

  public Incidents(DocumentStore store, Clock clock) {
    this.clock = clock;
    open = new DocumentCollection<>(store, "incidents", Incident.class);
    acknowledged = new DocumentCollection<>(store, "incidents-acknowledged", String.class);
    muted = new DocumentCollection<>(store, "incidents-muted", Instant.class);
  }

  /// Returns the key of an alarm's incident, which stays the same if the alarm is raised again. The
  /// key is derived from the alarm's name and subject (what the alarm is about). The node is
  /// included only if there is no subject, because an alarm with a subject can move to another node
  /// when the leader changes.
  static String key(Alarm alarm) {
    return UUID.nameUUIDFromBytes(
            (alarm.name() + " " + (alarm.subject() == null ? alarm.node() : alarm.subject()))
                .getBytes(UTF_8))
        .toString();
  }

  public Alarm described(Alarm alarm) {
    String key = key(alarm);
    return alarm.with(
        alarm.clearedAt() == null ? watchOf(alarm) : alarm.watch(),
        alarm.clearedAt() == null ? acknowledged.get(key) : null,
        mutedUntil(key));
  }

  Alarm.@Nullable Watch watchOf(Alarm alarm) {
    Incident incident = open.get(key(alarm));
    return incident == null ? null : incident.watch;
  }

  /// For each ongoing alarm that a data rule has raised, returns the alarm condition and the time
  /// series that meets it.
  public List<Alarm.Watch> watches() {
    return open.all().values().stream().map(Incident::watch).filter(Objects::nonNull).toList();
  }

  /// Returns the conditions that have an ongoing alarm without a series, such as one that counts
  /// the series beyond the limit of alarms.
  List<Trouble.Origin> withoutSeries() {
    return open.all().values().stream()
        .flatMap(incident -> Stream.ofNullable(incident.origin()))
        .filter(origin -> origin.tags() == null)
        .toList();
  }

  @Nullable Instant mutedUntil(String key) {
    return Optional.ofNullable(muted.get(key)).filter(clock.instant()::isBefore).orElse(null);
  }

  /// Whether an incident is open, and neither acknowledged nor muted.
  boolean isUnattended(String key) {
    return open.get(key) != null && acknowledged.get(key) == null && mutedUntil(key) == null;
  }

  public void acknowledge(Alarm alarm, String by) {
    acknowledged.put(key(alarm), by);
  }

  public void mute(Alarm alarm, Duration time) {
    muted.put(key(alarm), clock.instant().plus(time));
    muted.dropAll(muted.ids().stream().filter(key -> mutedUntil(key) == null).toList());
  }

  void end(String key) {
    if (acknowledged.get(key) != null) {
      acknowledged.drop(key);
    }
    open.drop(key);
  }
}
