package io.relais.lab;

import io.relais.lab.Event.Kind;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/// Computes statistics from the events of a test run: the event counts, and how long the service
/// was interrupted.
///
/// Owner: the [Checker].
final class Statistics {
  /// The measurements from the start of one round to the start of the next.
  static final class Round {
    final String faults;
    final Set<String> alarms = new TreeSet<>();

    /// The longest time in which no publisher got an acknowledgement.
    long gapMillis;

    /// The longest time that one message waited for its acknowledgement.
    long waitMillis;

    /// The time from the end of the faults until all nodes were ready.
    long recoveryMillis;

    /// How often a node exited on its own.
    int stops;

    /// Whether the round has reached its delivery deadline, at which the checker looks for lost
    /// messages. Only then has the round been checked completely.
    boolean hasEnded;

    private Round(String faults) {
      this.faults = faults;
    }
  }

  private record Message(String topic, int number) {}

  private final List<Round> rounds = new ArrayList<>();
  private final Map<Kind, Long> counts = new EnumMap<>(Kind.class);
  // The send time of each message that has not been acknowledged yet.
  private final Map<Message, Long> sentMillis = new HashMap<>();
  // The current round. Its initial value collects the figures of the cluster's startup, which are
  // not reported.
  private Round round = new Round("");
  private long ackedMillis;
  private long healedMillis;
  private long millis;

  void accept(Event event) {
    millis = event.millis();
    counts.merge(event.kind(), 1L, Long::sum);
    var message = new Message(event.text(), event.number());
    switch (event.kind()) {
      case ROUND -> {
        round = new Round(event.text());
        rounds.add(round);
      }
      case SENT -> {
        if (!event.text().equals(Topics.WILLS)) {
          sentMillis.put(message, millis);
        }
      }
      case ACKED -> {
        round.waitMillis =
            Math.max(round.waitMillis, millis - sentMillis.getOrDefault(message, millis));
        sentMillis.remove(message);
        measureGap();
        ackedMillis = millis;
      }
      case REFUSED -> sentMillis.remove(message);
      case HEALED -> healedMillis = millis;
      case DUE -> round.recoveryMillis = millis - healedMillis;
      case DEADLINE, STUCK -> {
        measureGap();
        round.hasEnded = true;
      }
      case STOPPED -> round.stops++;
      case ALARM -> round.alarms.add(event.text());
      default -> {}
    }
  }

  private void measureGap() {
    round.gapMillis = Math.max(round.gapMillis, millis - ackedMillis);
  }

  List<Round> rounds() {
    return rounds;
  }

  /// Whether the last round has ended. This is false if the run was interrupted.
  boolean isComplete() {
    return !rounds.isEmpty() && round.hasEnded;
  }

  long count(Kind kind) {
    return counts.getOrDefault(kind, 0L);
  }

  /// The time of the last event.
  long millis() {
    return millis;
  }
}
