package io.relais.features.telemetry.imports;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.relais.api.HistoryImport;
import io.relais.rules.history.Series;
import io.relais.rules.rule.Texts;
import io.relais.spi.Point;
import java.nio.charset.Charset;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/// Collects what an import learns about its file, such as the format, the units and notes for the
/// user, and summarizes the file's points.
///
/// Owner: one import. Limits: [#NOTES_MAX] and [#SERIES_MAX].
final class Findings {
  private static final int NOTES_MAX = 500;
  private static final int NOTE_CHARS_MAX = 2_000;
  private static final int SERIES_MAX = 100_000;
  private static final int ROWS_SHOWN = 5;

  /// The units from the row below the header, by column.
  final Map<String, String> units = new HashMap<>();

  /// The line above the header that names the time zone, or empty if there is none.
  String titleZone = "";

  String format = "CSV";
  boolean hasCommaSeparator = true;
  boolean hasSemicolonSeparator;

  private final Set<String> notes = new LinkedHashSet<>();
  private final Set<String> series = new HashSet<>();
  private final Set<String> tags = new TreeSet<>();
  private final LongSummaryStatistics times = new LongSummaryStatistics();
  private final List<Point> first = new ArrayList<>();

  void note(String sentence) {
    if (notes.size() < NOTES_MAX) {
      notes.add(Texts.cut(sentence, NOTE_CHARS_MAX));
    }
  }

  void see(Point point) {
    times.accept(point.timeNanos());
    if (series.size() < SERIES_MAX && series.add(Fingerprint.of(Series.key(point.tags())))) {
      tags.addAll(point.tags().keySet());
    }
    if (first.size() < ROWS_SHOWN) {
      first.add(point);
    }
  }

  HistoryImport summary(Charset charset, String time, String zone, Map<String, String> fields) {
    boolean isEmpty = first.isEmpty();
    return new HistoryImport(
        times.getCount(),
        0,
        new HistoryImport.Reading(
            format + (charset.equals(UTF_8) ? "" : " in " + charset),
            time,
            zone,
            isEmpty ? null : Instant.EPOCH.plusNanos(times.getMin()),
            isEmpty ? null : Instant.EPOCH.plusNanos(times.getMax()),
            series.size(),
            List.copyOf(tags),
            fields,
            List.copyOf(notes),
            ShownPoints.rows(first)),
        0,
        0,
        0,
        0,
        null);
  }
}
