package io.relais.features.alarms;

import static java.nio.charset.StandardCharsets.UTF_8;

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
import org.jspecify.annotations.Nullable;

/// What people know and have said about alarms. A restart or a new leader raises an alarm again
/// under a new ID, but it stays the same incident.
///
/// Owner: any thread that may wait. Only the leader's [Notifier] writes the incidents themselves.
public final class Incidents {
  /// @param origin null for an alarm about Relais itself
  /// @param told the channels that have it, or have it waiting
  record Incident(
      String title,
      Trouble.@Nullable Origin origin,
      Alarm.@Nullable Watch watch,
      Set<String> told) {}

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

  /// Alarms with a subject can move to another node with the leader.
  static String key(Alarm alarm) {
    return UUID.nameUUIDFromBytes(
            (alarm.name() + " " + (alarm.subject() == null ? alarm.node() : alarm.subject()))
                .getBytes(UTF_8))
        .toString();
  }

  public Alarm described(Alarm alarm) {
    String key = key(alarm);
    Incident incident = alarm.clearedAt() == null ? open.get(key) : null;
    return alarm.with(
        incident == null ? null : incident.watch,
        alarm.clearedAt() == null ? acknowledged.get(key) : null,
        mutedUntil(key));
  }

  /// The alarms on values that have not ended.
  public List<Alarm.Watch> watches() {
    return open.all().values().stream().map(Incident::watch).filter(Objects::nonNull).toList();
  }

  @Nullable Instant mutedUntil(String key) {
    return Optional.ofNullable(muted.get(key)).filter(clock.instant()::isBefore).orElse(null);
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
