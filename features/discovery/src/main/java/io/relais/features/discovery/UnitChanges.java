package io.relais.features.discovery;

import io.relais.broker.control.DocumentStore;
import io.relais.features.telemetry.imports.FieldMove;
import io.relais.rules.rule.Rule;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// A device sends readings in its new unit at once, while its data rule changes a moment later.
/// This class moves the readings of that moment from the old field to the new one.
///
/// Owner: the callers that hold the lock of [DeviceHistory].
final class UnitChanges {
  /// How long the other nodes may take to apply a changed rule.
  private static final Duration DELAY = Duration.ofSeconds(3);

  /// The store takes a discovery message at most this long after its tap has got it.
  private static final long STORE_LAG_MILLIS = 1_000;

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
    ConfigChanges.Change change = discovery.changes.latest(device.configs(), now);
    Rule before = wanted.before();
    if (change == null || before == null || wanted.moved().isEmpty()) {
      return;
    }
    long fromMillis = store.toInstant(storedMillis(change)).toEpochMilli();
    rules.stream()
        .filter(rule -> rule.name().equals(wanted.name()))
        .map(after -> FieldMove.of(before, after, wanted.moved(), fromMillis))
        .forEach(move -> pending.add(new Pending(move, now + DELAY.toMillis())));
  }

  /// A retained message has the more exact time, because the store takes it in order with the
  /// readings.
  private long storedMillis(ConfigChanges.Change change) {
    var millis = new AtomicLong(change.millis());
    LastMessage last = discovery.messages.get(change.topic());
    if (last != null && last.retained()) {
      discovery.firstRetained(
          change.topic(),
          (unused, stored) -> {
            if (stored.text().equals(last.text())
                && stored.millis() < change.millis() + STORE_LAG_MILLIS) {
              millis.set(stored.millis());
            }
          });
    }
    return millis.get();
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
