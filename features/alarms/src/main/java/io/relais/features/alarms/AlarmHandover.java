package io.relais.features.alarms;

import static java.util.Objects.requireNonNull;

import io.relais.api.Alarm;
import io.relais.runtime.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Keeps an alarm active, under its ID and without events, while another leader or run takes over
/// its checks. An alarm on values always belongs to the leader. Any other alarm that ends because
/// its node has stopped leading loses its node, and so becomes the leader's to resume or clear.
///
/// Owner: the `relais-alarms` thread.
final class AlarmHandover implements Alarms.Listener {
  /// How long the checks that only a leader runs can take to notice that it has stepped down.
  private static final long STEP_DOWN_NANOS = Duration.ofSeconds(3).toNanos();

  /// How long a new leader may take to find a problem again.
  private static final long TAKEOVER_NANOS = Duration.ofMinutes(1).toNanos();

  /// The stored alarms and their events.
  interface Log extends Alarms.Listener {
    List<Alarm> active();

    /// Whether every node knows what to do with an alarm that another has left. Version 1 does not.
    boolean allowsHandover();

    /// Replaces the stored copy of an active alarm, without an event.
    void update(Alarm alarm);
  }

  private final Log log;
  private final BooleanSupplier leads;
  private final Clock clock;
  private final Set<String> ended = new HashSet<>(); // IDs that the store may still show as active
  private Map<String, Long> unclaimedSinceNanos = Map.of(); // by ID
  private @Nullable Map<String, Alarm> shared; // by incident key; read at most once per check
  private final Map<String, Alarm> lastOnValues = new HashMap<>(); // as last checked, by ID
  private long ledNanos;

  AlarmHandover(Log log, BooleanSupplier leads, Clock clock) {
    this.log = log;
    this.leads = leads;
    this.clock = clock;
    ledNanos = clock.nanos() - STEP_DOWN_NANOS;
  }

  static boolean belongsToLeader(Alarm alarm) {
    return Notifier.isOnValues(alarm) || alarm.node() == null;
  }

  @Override
  public @Nullable Alarm resume(Alarm alarm) {
    if (!leads.getAsBoolean() || alarm.subject() == null) {
      return null;
    }
    if (shared == null) {
      shared = new HashMap<>();
      for (Alarm stored : log.active()) {
        if (belongsToLeader(stored) && !ended.contains(stored.id())) {
          shared.put(Incidents.key(stored), stored);
        }
      }
    }
    Alarm earlier = shared.remove(Incidents.key(alarm));
    if (earlier == null) {
      return null;
    }
    Alarm resumed = on(alarm.node(), earlier);
    if (!Objects.equals(earlier.node(), alarm.node())) {
      log.update(resumed);
    }
    return resumed;
  }

  @Override
  public void raised(Alarm alarm) {
    log.raised(alarm);
  }

  @Override
  public void cleared(Alarm alarm) {
    if (Notifier.isOnValues(alarm) && log.allowsHandover()) {
      return; // see afterChecks
    }
    boolean hasSteppedDown = !leads.getAsBoolean() && clock.nanos() - ledNanos < STEP_DOWN_NANOS;
    if (hasSteppedDown && alarm.subject() != null && log.allowsHandover()) {
      log.update(on(null, alarm));
    } else {
      clear(alarm, requireNonNull(alarm.clearedAt()));
    }
  }

  private void clear(Alarm alarm, Instant at) {
    ended.add(alarm.id());
    log.cleared(Alarms.cleared(lastOnValues.getOrDefault(alarm.id(), alarm), at));
  }

  /// On the leader, clears the stored alarms that it is responsible for and no longer has.
  ///
  /// @param active this node's alarms
  /// @param knowsValues whether `active` has all alarms on values
  /// @param now the time on the store's clock
  void afterChecks(List<Alarm> active, boolean knowsValues, Instant now) {
    shared = null;
    Map<String, Long> unclaimed = new HashMap<>();
    List<Alarm> stored = leads.getAsBoolean() || !ended.isEmpty() ? log.active() : List.of();
    ended.retainAll(idsOf(stored));
    if (leads.getAsBoolean()) {
      ledNanos = clock.nanos();
      Set<String> own = idsOf(active);
      for (Alarm alarm : stored) {
        if (belongsToLeader(alarm) && !own.contains(alarm.id()) && !ended.contains(alarm.id())) {
          long since = unclaimedSinceNanos.getOrDefault(alarm.id(), ledNanos);
          unclaimed.put(alarm.id(), since);
          if (Notifier.isOnValues(alarm) ? knowsValues : ledNanos - since >= TAKEOVER_NANOS) {
            clear(alarm, now);
          }
        }
      }
    }
    unclaimedSinceNanos = unclaimed;
    lastOnValues.keySet().retainAll(unclaimed.keySet());
    active.stream()
        .filter(Notifier::isOnValues)
        .forEach(alarm -> lastOnValues.put(alarm.id(), alarm));
  }

  private static Set<String> idsOf(List<Alarm> alarms) {
    return alarms.stream().map(Alarm::id).collect(Collectors.toSet());
  }

  /// Returns the alarm as an active one of a node.
  private static Alarm on(@Nullable String node, Alarm alarm) {
    return new Alarm(
        alarm.id(),
        alarm.name(),
        alarm.subject(),
        alarm.clientId(),
        alarm.severity(),
        alarm.message(),
        alarm.value(),
        alarm.threshold(),
        alarm.raisedAt(),
        null,
        node);
  }
}
