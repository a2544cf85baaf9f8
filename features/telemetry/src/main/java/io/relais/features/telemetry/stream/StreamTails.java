package io.relais.features.telemetry.stream;

import io.relais.cluster.Store;
import io.relais.cluster.ordering.Lane;
import io.relais.features.telemetry.imports.ImportedPoints;
import io.relais.features.telemetry.lines.WrittenLines;
import io.relais.rules.history.PointSize;
import io.relais.rules.rule.Arrival;
import io.relais.rules.rule.Decoded;
import io.relais.rules.rule.NoValue;
import io.relais.rules.rule.PointReader;
import io.relais.rules.rule.Unreadable;
import io.relais.spi.Point;
import io.relais.storage.StreamBlock;
import io.relais.storage.StreamState;
import java.io.IOException;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/// Reads the newest values of data rules from the store, where messages wait for the next disk sync
/// before they are written to the history. Reading does not trigger a sync, so a power failure can
/// lose these values: they may be displayed, but must not be stored.
///
/// Owner: its lock. The thread that holds the lock waits up to [#TIMEOUT_SECONDS] for the store.
/// Limits: per rule, a call reads the newest [#MESSAGES_MAX] messages, and at most [#VALUES_MAX]
/// values or [#VALUE_BYTES_MAX] are kept. About [#READ_BYTES_MAX] are read at a time.
public final class StreamTails {
  private static final int MESSAGES_MAX = 5_000;
  private static final int VALUES_MAX = 10_000;
  private static final long VALUE_BYTES_MAX = 4 << 20;
  private static final long READ_BYTES_MAX = 4 << 20;
  private static final long PAGE_BYTES = 2 << 20;
  private static final long TIMEOUT_SECONDS = 2;

  private record SeriesField(SortedMap<String, String> tags, String field) {}

  /// A value that the history does not have yet.
  ///
  /// @param point a point with exactly one field
  /// @param hasOwnTime whether the payload has supplied the point's time
  public record Value(Point point, long offset, boolean hasOwnTime) {
    /// Whether this value replaces one that has arrived earlier. An arrival time is not compared,
    /// because the clock may have been set back.
    public boolean replaces(long otherTimeNanos) {
      return !hasOwnTime || otherTimeNanos <= point.timeNanos();
    }

    public Point.Field field() {
      return point.fields().getFirst();
    }

    Value asText() {
      var text = new Point(point.timeNanos(), point.tags(), List.of(NoValue.asText(field())));
      return new Value(text, offset, hasOwnTime);
    }

    long bytes() {
      return PointSize.of(point);
    }
  }

  private static final class Tail {
    final ActiveRule active;
    final PointReader reader;
    final LinkedHashMap<SeriesField, Value> values = new LinkedHashMap<>(); // oldest first
    long nextOffset;
    long valueBytes;

    Tail(ActiveRule active) {
      this.active = active;
      reader = new PointReader(active.rule(), active.libraries());
    }
  }

  private final Store store;
  private final Lane lane;
  private final String historyKey;
  private final Map<Long, Tail> tails = new HashMap<>(); // by stream ID

  /// @param historyKey the name under which the store keeps the read offsets of this node's history
  public StreamTails(Store store, String historyKey) {
    this.store = store;
    this.historyKey = historyKey;
    lane = store.lane(Runnable::run);
  }

  /// Returns the newest value of each series and field that is still waiting to be written to the
  /// history, by data rule name.
  public synchronized Map<String, List<Value>> read(List<ActiveRule> rules) throws IOException {
    tails.entrySet().removeIf(tail -> historyOffset(tail.getKey()) >= tail.getValue().nextOffset);
    Map<String, List<Value>> points = new HashMap<>();
    Map<Long, CompletableFuture<List<StreamBlock>>> pages = new HashMap<>();
    long requestedBytes = 0;
    for (ActiveRule active : rules) {
      StreamState stream = store.streams().get(active.rule().name());
      if (stream != null && historyOffset(stream.id()) < stream.next()) {
        pages.put(stream.id(), requestPage(active, stream));
        requestedBytes += Math.min(PAGE_BYTES, stream.bytes());
      }
      if (requestedBytes >= READ_BYTES_MAX) {
        addPages(pages, points);
        requestedBytes = 0;
      }
    }
    addPages(pages, points);
    return points;
  }

  /// Waits for the requested pages, adds the newest values of their rules to `points`, and empties
  /// `pages`.
  private void addPages(
      Map<Long, CompletableFuture<List<StreamBlock>>> pages, Map<String, List<Value>> points)
      throws IOException {
    lane.flush();
    for (Map.Entry<Long, Tail> entry : tails.entrySet()) {
      CompletableFuture<List<StreamBlock>> page = pages.get(entry.getKey());
      if (page != null) {
        Tail tail = entry.getValue();
        await(page)
            .forEach(block -> block.entries().forEach(next -> add(tail, entry.getKey(), next)));
        long written = historyOffset(entry.getKey());
        tail.values.values().removeIf(value -> value.offset < written);
        tail.valueBytes = tail.values.values().stream().mapToLong(Value::bytes).sum();
        points.put(tail.active.rule().name(), List.copyOf(tail.values.values()));
      }
    }
    pages.clear();
  }

  /// @return the offset up to which this node has written the stream's messages to its history, or
  ///   `Long.MAX_VALUE` if the store keeps no such offset
  private long historyOffset(long streamId) {
    StreamState stream = store.streams().withId(streamId);
    StreamState.Position position = stream == null ? null : stream.followers().get(historyKey);
    return position == null ? Long.MAX_VALUE : position.offset();
  }

  private CompletableFuture<List<StreamBlock>> requestPage(ActiveRule active, StreamState stream) {
    Tail tail =
        tails.compute(
            stream.id(),
            (unused, known) ->
                known != null && known.active.equals(active) ? known : new Tail(active));
    long firstWanted = Math.max(historyOffset(stream.id()), stream.next() - MESSAGES_MAX);
    tail.nextOffset = Math.max(tail.nextOffset, firstWanted);
    var page = new CompletableFuture<List<StreamBlock>>();
    if (tail.nextOffset < stream.next()) {
      lane.readSyncedStream(stream.id(), tail.nextOffset, PAGE_BYTES, page::complete);
    } else {
      page.complete(List.of());
    }
    return page;
  }

  private static List<StreamBlock> await(CompletableFuture<List<StreamBlock>> page)
      throws IOException {
    try {
      return page.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("the request was interrupted", e);
    } catch (ExecutionException | TimeoutException e) {
      throw new IOException("the store did not respond within " + TIMEOUT_SECONDS + " seconds", e);
    }
  }

  private void add(Tail tail, long streamId, StreamBlock.Entry entry) {
    if (entry.offset() < tail.nextOffset) {
      return;
    }
    tail.nextOffset = entry.offset() + 1;
    long arrivalNanos = Arrival.nanosOf(entry.arrivalMillis(), entry.offset());
    for (Point point : pointsOf(tail, streamId, entry)) {
      for (Point.Field field : point.fields()) {
        var key = new SeriesField(point.tags(), field.name());
        Value known = tail.values.get(key);
        var single = new Point(point.timeNanos(), point.tags(), List.of(field));
        var value = new Value(single, entry.offset(), point.timeNanos() != arrivalNanos);
        if (known != null && NoValue.is(field) && !NoValue.is(known.field())) {
          if (known.field().text() == null) {
            continue;
          }
          value = value.asText();
        }
        if (known == null || value.replaces(known.point.timeNanos())) {
          tail.values.putLast(key, value);
          tail.valueBytes += value.bytes() - (known == null ? 0 : known.bytes());
        }
        while (tail.values.size() > VALUES_MAX || tail.valueBytes > VALUE_BYTES_MAX) {
          tail.valueBytes -= tail.values.pollFirstEntry().getValue().bytes();
        }
      }
    }
  }

  private List<Point> pointsOf(Tail tail, long streamId, StreamBlock.Entry entry) {
    if (DeletionEntry.isIn(entry.message()) || ImportedPoints.isIn(entry.message())) {
      return List.of();
    }
    try {
      if (WrittenLines.isIn(entry.message())) {
        return WrittenLines.read(entry.message(), tail.active.seriesKeys());
      }
      Arrival arrival = tail.active.withTrustedStamp(Arrival.of(entry, streamId, store.births()));
      Decoded payload = tail.reader.admit(arrival);
      return payload == null
          ? List.of()
          : tail.reader.read(arrival, payload, PointReader.Purpose.STORAGE).points();
    } catch (Unreadable reportedByTheHistory) {
      // The thread that writes to the history reads the same message later, and counts
      // it as a failure of the data rule.
      return List.of();
    }
  }
}
