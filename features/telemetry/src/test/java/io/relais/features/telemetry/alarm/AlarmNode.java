package io.relais.features.telemetry.alarm;

import io.relais.api.Alarm;
import io.relais.node.feature.Trouble;
import io.relais.rules.rule.Arrival;
import io.relais.rules.rule.NamedFilter;
import io.relais.rules.rule.Rule;
import io.relais.rules.sink.StreamBatch;
import io.relais.runtime.ManualClock;
import io.relais.spi.Batch;
import io.relais.spi.Point;
import io.relais.storage.Message;
import io.relais.storage.StreamBlock;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/// Runs [ValueAlarms] for the rule `fridge`, with a stream and documents that survive [#restart].
final class AlarmNode implements ValueAlarms.Past, ValueAlarms.Progress, StateDocuments {
  final ManualClock clock = new ManualClock();
  final NavigableMap<String, String> documents = new TreeMap<>();
  final Map<Trouble.Origin, Alarm> incidents = new HashMap<>();
  final Map<String, Point> history = new TreeMap<>(); // the latest point of each device
  ValueAlarms alarms = new ValueAlarms(this, this, this, clock);
  long now = 60_000_000;
  long lag;
  boolean leads = true;
  boolean isHistoryCurrent = true;
  boolean hasSpareRoom = true;
  int writes;
  private final List<Batch.Entry> stream = new ArrayList<>();
  private int offset;
  private List<Rule> rules = List.of();

  void watch(String filter, Rule.Condition... conditions) {
    rules =
        List.of(
            new Rule(
                "fridge",
                filter,
                List.of(Rule.HISTORY),
                null,
                List.of(),
                false,
                null,
                null,
                List.of(conditions)));
    alarms.watch(rules);
    read();
  }

  /// Replaces the alarms, which have not read the last messages as far as the store knows.
  void restart(int repeatedMessages) {
    alarms = new ValueAlarms(this, this, this, clock);
    alarms.watch(rules);
    offset = Math.max(0, offset - repeatedMessages);
  }

  void pass(Duration time) {
    now += time.toMillis();
    clock.advance(time);
  }

  /// @param ownMillis the time in the payload, or null if it has none
  void record(String id, Point.Field field, @Nullable Long ownMillis) {
    var entry = entry();
    List<Point> points = List.of(point(id, field, ownMillis));
    stream.add(new StreamBatch.Recorded(entry, new NamedFilter("#"), points, now, List.of()));
  }

  /// Sends one message that has the same value at several times.
  void sendAll(String id, double value, long... ownMillis) {
    List<Point> points =
        LongStream.of(ownMillis).mapToObj(at -> point(id, Point.Field.of("t", value), at)).toList();
    stream.add(new StreamBatch.Recorded(entry(), new NamedFilter("#"), points, now, List.of()));
    read();
  }

  void send(String id, double value) {
    record(id, Point.Field.of("t", value), null);
    read();
  }

  void send(String id, double value, long ownMillis) {
    record(id, Point.Field.of("t", value), ownMillis);
    read();
  }

  void putIntoHistory(String id, double value, long atMillis) {
    history.put(id, point(id, Point.Field.of("t", value), atMillis));
  }

  void sendUnrecorded(String id, double value) {
    alarms.onUnrecorded("fridge", 1, entry(), List.of(point(id, Point.Field.of("t", value), null)));
  }

  private StreamBlock.Entry entry() {
    return new StreamBlock.Entry(
        stream.size(), clock.millis(), Message.of(stream.size() + "", new byte[0], 0, false));
  }

  private Point point(String id, Point.Field field, @Nullable Long ownMillis) {
    // An own time has digits below the millisecond, so that it never equals the arrival time.
    long nanos =
        ownMillis == null
            ? Arrival.nanosOf(clock.millis(), stream.size())
            : ownMillis * 1_000_000 + 999_999;
    return new Point(nanos, new TreeMap<>(Map.of("id", id)), List.of(field));
  }

  /// Does what the follower of the alarms does.
  void read() {
    try {
      alarms.maintain();
      if (offset < stream.size()) {
        List<Batch.Entry> entries = List.copyOf(stream.subList(offset, stream.size()));
        alarms.write(
            new StreamBatch("fridge", 1, offset, stream.size(), 0, 0, List.of(), entries),
            (_, _) -> {});
        offset = stream.size();
      }
      alarms.maintain();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public Map<String, List<Point>> latest(Collection<Rule> watched) {
    return Map.of("fridge", List.copyOf(history.values()));
  }

  @Override
  public Map<Trouble.Origin, Alarm> incidents() {
    return incidents;
  }

  @Override
  public boolean leads() {
    return leads;
  }

  @Override
  public long nowMillis() {
    return now;
  }

  @Override
  public long lagMillis(String rule) {
    return lag;
  }

  @Override
  public BooleanSupplier catchUpAlarms(String rule) {
    int end = stream.size();
    return () -> offset >= end;
  }

  @Override
  public BooleanSupplier catchUpHistory(String rule) {
    return () -> isHistoryCurrent;
  }

  @Override
  public NavigableMap<String, String> all() {
    return documents;
  }

  @Override
  public void put(String id, @Nullable String text) {
    if (leads) {
      writes++;
      documents.compute(id, (_, _) -> text);
    }
  }

  @Override
  public boolean hasSpareRoom() {
    return hasSpareRoom;
  }

  @Override
  public void awaitCurrent() {}
}
