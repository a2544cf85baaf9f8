package io.relais.features.discovery;

import io.relais.broker.control.DocumentStore;
import io.relais.features.telemetry.imports.FieldMove;
import io.relais.rules.rule.Rule;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A device sends readings in its new unit at once, while each node changes its data rule a moment
/// later, and then reads its backlog with it. This class puts the readings around that moment into
/// the fields of their units.
///
/// Owner: the callers that hold the lock of [DeviceHistory].
final class UnitChanges {
  /// How long the other nodes may take to apply a changed rule.
  private static final Duration DELAY = Duration.ofSeconds(3);

  private record Pending(FieldMove move, long dueMillis) {}

  private final DocumentStore store;
  private final Discovery discovery;
  private final DeviceHistory.Recorder recorder;
  private final Deque<Pending> pending = new ArrayDeque<>();

  UnitChanges(DocumentStore store, Discovery discovery, DeviceHistory.Recorder recorder) {
    this.store = store;
    this.discovery = discovery;
    this.recorder = recorder;
  }

  /// @param rules the rules after the change
  void onRuleChanged(DeviceAnnouncement device, RulePlan.Wanted wanted, List<Rule> rules) {
    long now = store.logTimeMillis();
    Long boundary = discovery.changes.boundaryMillis(device, now);
    Rule before = wanted.before();
    if (boundary == null || before == null || wanted.moved().isEmpty()) {
      return;
    }
    long sinceMillis = store.toInstant(boundary).toEpochMilli();
    rules.stream()
        .filter(rule -> rule.name().equals(wanted.name()))
        .map(after -> FieldMove.of(before, after, wanted.moved(), sinceMillis))
        .forEach(move -> pending.add(new Pending(move, now + DELAY.toMillis())));
  }

  /// Carries out the moves that are due.
  void step() {
    while (!pending.isEmpty() && pending.getFirst().dueMillis <= store.logTimeMillis()) {
      recorder.move(pending.removeFirst().move);
    }
  }

  /// Returns the time until the next move is due, or null if there is none.
  @Nullable Duration nextDue() {
    return pending.isEmpty()
        ? null
        : Duration.ofMillis(Math.max(1, pending.getFirst().dueMillis - store.logTimeMillis()));
  }
}
