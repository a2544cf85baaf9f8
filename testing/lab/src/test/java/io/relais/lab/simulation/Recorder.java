package io.relais.lab.simulation;

import io.relais.lab.Checker;
import io.relais.lab.Event;
import io.relais.lab.Event.Kind;
import java.util.ArrayList;
import java.util.List;

/// Records the events of one simulation run, and passes them to the [Checker], which looks for
/// violations of the cluster's guarantees.
///
/// Owner: the simulation's thread.
final class Recorder {
  final Checker checker = new Checker();
  private final Scheduler scheduler;
  private final List<Event> events = new ArrayList<>();

  Recorder(Scheduler scheduler) {
    this.scheduler = scheduler;
  }

  void record(String actor, Kind kind, int number, String text) {
    var event = new Event(scheduler.millis(), actor, kind, number, text);
    events.add(event);
    checker.accept(event);
  }

  void note(String actor, String text) {
    record(actor, Kind.NOTE, 0, text);
  }

  /// Returns the events in the format of the lab's `history.txt`.
  List<String> lines() {
    return events.stream().map(Event::line).toList();
  }
}
