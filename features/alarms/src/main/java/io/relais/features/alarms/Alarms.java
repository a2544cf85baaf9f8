package io.relais.features.alarms;

import io.relais.api.Alarm;
import io.relais.broker.control.TimeIds;
import io.relais.node.feature.AlarmKind;
import io.relais.node.feature.Trouble;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The active alarms. An alarm is raised after several bad checks in a row, and cleared after
/// several good ones. A value is bad once it reaches the threshold, but good only when it is
/// clearly better than the threshold. A value in between changes nothing, which keeps an alarm from
/// flapping. An alarm's timestamps are on the store's clock until [AlarmLog#inCalendarTime]
/// converts them for display.
///
/// Owner: any thread; guarded by this object's lock. Limits: [#SUBJECTS_MAX] subjects, which are
/// the things being checked, such as nodes.
final class Alarms {
  static final int SUBJECTS_MAX = FeatureWatch.TROUBLES_MAX + 1_000;

  /// Identifies an alarm.
  private record Key(AlarmKind kind, @Nullable String subject) {}

  private static final class AlarmState {
    int bad;
    int good;
    @Nullable Alarm active; // the alarm as it was first raised
    @Nullable Alarm current;
  }

  /// Is notified when an alarm is raised or cleared. Must not block.
  interface Listener {
    void raised(Alarm alarm);

    void cleared(Alarm alarm);

    /// Offers an alarm that is about to be raised as the continuation of an earlier one.
    ///
    /// @return the alarm under its earlier ID, or null if it is new
    default @Nullable Alarm resume(Alarm alarm) {
      return null;
    }
  }

  private final LongSupplier nowMillis;
  private final Listener listener;
  private final Map<Key, AlarmState> states = new HashMap<>();
  private final String node;
  private final TimeIds ids;

  /// @param node the name of this node
  Alarms(String node, LongSupplier nowMillis, TimeIds ids, Listener listener) {
    this.node = node;
    this.nowMillis = nowMillis;
    this.ids = ids;
    this.listener = listener;
  }

  static Alarm cleared(Alarm alarm, Instant at) {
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
        at,
        alarm.node());
  }

  /// Reports the result of a check.
  ///
  /// @param subject what was checked, or null if this kind of alarm has only one subject
  /// @param bad whether the value has reached the threshold
  /// @param good whether the value is clearly better than the threshold. Never true if `bad` is
  ///   true
  void report(
      AlarmKind kind,
      @Nullable String subject,
      boolean bad,
      boolean good,
      double value,
      double threshold,
      Supplier<String> message) {
    report(kind, subject, null, bad, good, value, threshold, message);
  }

  /// Reports the result of a check, together with the client that contributes most to the problem.
  synchronized void report(
      AlarmKind kind,
      @Nullable String subject,
      @Nullable String clientId,
      boolean bad,
      boolean good,
      double value,
      double threshold,
      Supplier<String> message) {
    var key = new Key(kind, subject);
    AlarmState state = states.get(key);
    if (state == null) {
      if (!bad || states.size() >= SUBJECTS_MAX) {
        return;
      }
      state = new AlarmState();
      states.put(key, state);
    }
    state.bad = bad ? state.bad + 1 : 0;
    state.good = good ? state.good + 1 : 0;
    if (state.active == null && state.bad >= kind.raiseAfter()) {
      state.active = raise(kind, subject, clientId, value, threshold, message.get());
      state.current = state.active;
    } else if (state.active != null && state.good >= kind.clearAfter()) {
      clear(state.active);
      states.remove(key);
    } else if (state.active != null) {
      Alarm first = state.active;
      state.current =
          new Alarm(
              first.id(),
              first.name(),
              subject,
              clientId,
              first.severity(),
              good ? "back to normal; the alarm ends if it stays that way" : message.get(),
              value,
              threshold,
              first.raisedAt(),
              null,
              node);
    } else if (!bad) {
      states.remove(key);
    }
  }

  /// Reports each current problem in `troubles` as a failed check, and clears all other alarms of
  /// the given kinds.
  void replace(List<AlarmKind> kinds, List<Trouble> troubles) {
    for (AlarmKind kind : kinds) {
      Set<@Nullable String> subjects = new HashSet<>();
      troubles.stream()
          .filter(trouble -> trouble.kind().equals(kind))
          .forEach(trouble -> subjects.add(trouble.subject()));
      keepOnly(kind, subjects);
    }
    for (Trouble trouble : troubles) {
      report(
          trouble.kind(),
          trouble.subject(),
          true,
          false,
          trouble.value(),
          trouble.threshold(),
          trouble::message);
    }
  }

  /// Reports the result of a check that has no numeric value.
  ///
  /// @param problem a description of the problem, or null if there is none
  void report(AlarmKind kind, @Nullable String subject, @Nullable String problem) {
    report(kind, subject, problem != null, problem == null, 0, 1, () -> String.valueOf(problem));
  }

  /// Clears the alarms of this kind whose subject (the thing being checked, such as a node) is not
  /// in `subjects`.
  synchronized void keepOnly(AlarmKind kind, Collection<? extends @Nullable String> subjects) {
    List<Key> gone = new ArrayList<>();
    states.forEach(
        (key, state) -> {
          if (key.kind.equals(kind) && !subjects.contains(key.subject)) {
            gone.add(key);
          }
        });
    for (Key key : gone) {
      AlarmState state = states.remove(key);
      if (state != null && state.active != null) {
        clear(state.active);
      }
    }
  }

  private Alarm raise(
      AlarmKind kind,
      @Nullable String subject,
      @Nullable String clientId,
      double value,
      double threshold,
      String message) {
    long now = nowMillis.getAsLong();
    var alarm =
        new Alarm(
            ids.next(now),
            kind.name(),
            subject,
            clientId,
            kind.severity(),
            message,
            value,
            threshold,
            Instant.ofEpochMilli(now),
            null,
            node);
    Alarm resumed = listener.resume(alarm);
    if (resumed == null) {
      listener.raised(alarm);
    }
    return resumed == null ? alarm : resumed;
  }

  private void clear(Alarm alarm) {
    listener.cleared(cleared(alarm, Instant.ofEpochMilli(nowMillis.getAsLong())));
  }

  /// Returns the active alarms with the values from their latest check, oldest first.
  synchronized List<Alarm> active() {
    List<Alarm> found = new ArrayList<>();
    for (AlarmState state : states.values()) {
      if (state.current != null) {
        found.add(state.current);
      }
    }
    found.sort(Comparator.comparing(Alarm::id));
    return found;
  }

  synchronized int active(AlarmKind kind) {
    int count = 0;
    for (Map.Entry<Key, AlarmState> entry : states.entrySet()) {
      count += entry.getKey().kind.equals(kind) && entry.getValue().active != null ? 1 : 0;
    }
    return count;
  }
}
