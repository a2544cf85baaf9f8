package io.relais.features.telemetry.stream;

import io.relais.features.telemetry.alarm.ValueAlarms;
import io.relais.rules.rule.Unreadable;
import io.relais.spi.Point;
import io.relais.storage.Births;
import io.relais.storage.StreamBlock;
import io.relais.storage.StreamState;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;

/// Passes the QoS 0 messages that a full backlog does not record to the value alarms, so that an
/// outage of a sink neither hides a dangerous value nor makes devices look silent.
///
/// Owner: the thread of the value alarms calls [#evaluate]. Any thread may call the other methods.
/// Limits: the waiting messages take at most `bytesMax`. Further messages are not evaluated; they
/// already count as `not-recorded`.
public final class UnrecordedMessages {
  private record Waiting(ActiveRule active, long stream, StreamBlock.Entry entry) {}

  private final ValueAlarms alarms;
  private final Births births;
  private final long bytesMax;
  private final Queue<Waiting> waiting = new ConcurrentLinkedQueue<>();
  private final AtomicLong bytes = new AtomicLong();
  private volatile Map<String, ActiveRule> watched = Map.of();

  public UnrecordedMessages(ValueAlarms alarms, Births births, long heapBytes) {
    this.alarms = alarms;
    this.births = births;
    bytesMax = Math.min(8 << 20, heapBytes / 64);
  }

  /// Sets the rules whose alarms this node evaluates.
  public void watch(List<ActiveRule> rules) {
    watched =
        rules.stream().collect(Collectors.toMap(active -> active.rule().name(), active -> active));
  }

  public void offer(StreamState stream, StreamBlock.Entry entry) {
    ActiveRule active = watched.get(stream.name());
    if (active != null && bytes.get() < bytesMax) {
      bytes.addAndGet(entry.message().heapBytes());
      waiting.add(new Waiting(active, stream.id(), entry));
    }
  }

  /// Evaluates the messages that are waiting now.
  public void evaluate() {
    Map<String, EntryReader> readers = new HashMap<>();
    for (int left = waiting.size(); left > 0; left--) {
      Waiting next = waiting.remove();
      bytes.addAndGet(-next.entry.message().heapBytes());
      evaluate(
          next,
          readers.computeIfAbsent(
              next.active.rule().name(),
              unused -> new EntryReader(next.active, next.stream, alarms, births, null)));
    }
  }

  private void evaluate(Waiting message, EntryReader reader) {
    StreamBlock.Entry entry = message.entry;
    try {
      List<Point> points = reader.read(entry);
      if (points != null) {
        alarms.onUnrecorded(message.active.rule().name(), message.stream, entry, points);
      }
    } catch (Unreadable problem) {
      message.active.errors().onUnreadable(entry, problem);
    }
  }
}
