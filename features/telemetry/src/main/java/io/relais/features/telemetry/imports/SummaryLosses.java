package io.relais.features.telemetry.imports;

import io.relais.rules.history.History;
import io.relais.rules.history.PointSize;
import io.relais.spi.Point;
import java.io.IOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.TimeUnit;

/// Counts the points of an imported file that will not be stored individually, because only
/// summaries (15-minute aggregates) are kept for data of their age. Such a point is either skipped,
/// because a summary already covers it, or becomes part of a new summary.
///
/// Owner: one import. Limits: buffers about [#BATCH_BYTES] of points.
final class SummaryLosses {
  private static final int BATCH_BYTES = 2 << 20;

  private final History history;
  private final String rule;
  private final boolean replaces;
  private final long oldestPointMillis;
  private final List<Point> batch = new ArrayList<>();
  private long batchBytes;
  private long skipped;
  private long summarized;
  private long overSummaries;
  private boolean losesStrings;

  /// @param replaces whether the points replace the stored 15-minute aggregates that cover their
  ///   time
  SummaryLosses(History history, String rule, boolean replaces, long nowMillis) {
    this.history = history;
    this.rule = rule;
    this.replaces = replaces;
    oldestPointMillis = nowMillis - history.keptPointsMillis(rule);
  }

  void add(Point point) throws IOException {
    batch.add(point);
    batchBytes += PointSize.of(point);
    if (batchBytes >= BATCH_BYTES) {
      flush();
    }
  }

  /// Counts the buffered points. Call this after the last point.
  void flush() throws IOException {
    BitSet covered =
        history.read(snapshot -> snapshot.findSummarized(rule, batch)).orElseGet(BitSet::new);
    if (replaces) {
      overSummaries += covered.cardinality();
      covered.clear();
    }
    skipped += covered.cardinality();
    for (int i = covered.nextClearBit(0); i < batch.size(); i = covered.nextClearBit(i + 1)) {
      Point point = batch.get(i);
      if (TimeUnit.NANOSECONDS.toMillis(point.timeNanos()) < oldestPointMillis) {
        summarized++;
        losesStrings |= point.fields().stream().anyMatch(field -> field.text() != null);
      }
    }
    batch.clear();
    batchBytes = 0;
  }

  long skipped() {
    return skipped;
  }

  long summarized() {
    return summarized;
  }

  long overSummaries() {
    return overSummaries;
  }

  List<String> notes() {
    List<String> notes = new ArrayList<>();
    if (overSummaries > 0) {
      notes.add(
          "For the series and times of %d points, the history has only 15-minute summaries. A value from the file replaces the whole summary that covers it."
              .formatted(overSummaries));
    }
    if (skipped > 0) {
      notes.add(
          ("%d points are skipped, wholly or in part, because the history already has 15-minute summaries for their series and times."
                  + " If the file has all values of those times, --replace stores them instead.")
              .formatted(skipped));
    }
    if (summarized > 0) {
      notes.add(
          "%d points from before %s will be reduced to 15-minute summaries%s. To keep the points, increase the rule's retention before you import them."
              .formatted(
                  summarized,
                  Instant.ofEpochMilli(oldestPointMillis).truncatedTo(ChronoUnit.MINUTES),
                  losesStrings ? ", and their strings will be deleted" : ""));
    }
    return notes;
  }
}
