package io.relais.features.telemetry.imports;

import io.relais.rules.history.Series;
import io.relais.rules.rule.Unreadable;
import io.relais.spi.Point;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/// Merges consecutive lines of one series that have the same timestamp into one point.
/// `influx_inspect` writes a separate line for each field, and leaving the merge to the history
/// would take ten times as long.
///
/// Owner: one pass over the file. Limits: buffers about [#BYTES_MAX].
final class SeriesLines {
  private static final long BYTES_MAX = 16 << 20;

  /// @param fields the fields in file order, so a name can repeat
  private record Pending(long lineNumber, List<Point.Field> fields) {}

  private final PointSource.Taker taker;
  private Map<Long, Pending> byTime = new LinkedHashMap<>();
  private SortedMap<String, String> tags = new TreeMap<>();
  private String seriesKey = "";
  private long bytes;
  // newest time of the current series that was flushed early
  private long newestFlushedNanos = Long.MIN_VALUE;
  private boolean mayHaveSplitPoints;

  SeriesLines(PointSource.Taker taker) {
    this.taker = taker;
  }

  void add(Point point, long lineNumber) throws IOException, InterruptedException {
    if (!Series.key(point.tags()).equals(seriesKey)) {
      flush();
      tags = point.tags();
      seriesKey = Series.key(tags);
      newestFlushedNanos = Long.MIN_VALUE;
    } else if (bytes > BYTES_MAX) {
      newestFlushedNanos = Math.max(newestFlushedNanos, Collections.max(byTime.keySet()));
      flush();
    }
    mayHaveSplitPoints |= point.timeNanos() <= newestFlushedNanos;
    Pending pending = byTime.get(point.timeNanos());
    if (pending == null) {
      pending = new Pending(lineNumber, new ArrayList<>());
      byTime.put(point.timeNanos(), pending);
      bytes += 150;
    }
    for (Point.Field field : point.fields()) {
      pending.fields.add(field);
      bytes +=
          60 + field.name().length() + (field.text() == null ? 0 : 40 + 2L * field.text().length());
    }
  }

  /// Whether one point may have been passed on in several pieces. This happens if a series
  /// overflows the buffer, and a later line has a timestamp within the range that was already
  /// flushed.
  boolean mayHaveSplitPoints() {
    return mayHaveSplitPoints;
  }

  /// Passes on the buffered points. Call this after the last line.
  void flush() throws IOException, InterruptedException {
    for (Map.Entry<Long, Pending> entry : byTime.entrySet()) {
      try {
        taker.take(new Point(entry.getKey(), tags, lastOfEachName(entry.getValue().fields)));
      } catch (Unreadable e) {
        throw PointSource.refusal("Line " + entry.getValue().lineNumber + ": " + e.getMessage());
      }
    }
    byTime = new LinkedHashMap<>(); // clear() takes as long as the map once was large
    bytes = 0;
  }

  private static List<Point.Field> lastOfEachName(List<Point.Field> fields) {
    Map<String, Point.Field> byName = new LinkedHashMap<>();
    fields.forEach(field -> byName.put(field.name(), field));
    return byName.size() == fields.size() ? fields : List.copyOf(byName.values());
  }
}
