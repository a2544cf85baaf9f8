package io.relais.features.telemetry.historyapi;

import io.relais.api.LatestValues;
import io.relais.features.telemetry.stream.StreamTails;
import io.relais.rules.history.Column;
import io.relais.rules.history.Measurement;
import io.relais.rules.history.Series;
import io.relais.rules.history.TagFilter;
import io.relais.rules.rule.NoValue;
import io.relais.rules.rule.Texts;
import io.relais.spi.Point;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.JsonNodeFactory;

/// The latest telemetry values that are available in memory, including those that are still waiting
/// to be written to the history.
///
/// Owner: one API request.
public final class LatestReadings {
  /// Strings are truncated to this length. The history uses the same limit for the latest string of
  /// a series.
  private static final int TEXT_CHARS_MAX = 100;

  private final Map<String, Measurement> stored = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
  private final Map<String, List<StreamTails.Value>> unwritten =
      new TreeMap<>(String.CASE_INSENSITIVE_ORDER);

  /// @param unwritten the points that are still waiting to be stored, by measurement
  public LatestReadings(Map<String, List<StreamTails.Value>> unwritten, List<Measurement> stored) {
    this.unwritten.putAll(unwritten);
    stored.forEach(measurement -> this.stored.put(measurement.name(), measurement));
  }

  /// Returns the latest value of one field for up to `limit` series.
  public List<LatestValues> of(String measurement, String field, TagFilter tags, int limit) {
    SortedMap<String, LatestValues.Reading> bySeries = new TreeMap<>();
    Measurement known = stored.get(measurement);
    (known == null ? Stream.<Series>empty() : matching(known, tags))
        .filter(series -> series.latest().stream().anyMatch(value -> isOf(value, field)))
        .limit(limit)
        .forEach(
            series ->
                series.latest().stream()
                    .filter(value -> isOf(value, field))
                    .map(value -> reading(field, value.number(), value.text(), value.timeNanos()))
                    .forEach(reading -> bySeries.put(series.key(), reading)));
    for (StreamTails.Value waiting : unwritten.getOrDefault(measurement, List.of())) {
      Point point = waiting.point();
      Point.Field value = waiting.field();
      if (value.name().equals(field) && tags.matches(point.tags()) && !isMissing(waiting, known)) {
        bySeries.merge(
            Series.key(point.tags()),
            reading(field, value.number(), value.text(), point.timeNanos()),
            (before, next) -> waiting.replaces(nanosOf(before)) ? next : before);
      }
    }
    return bySeries.entrySet().stream()
        .limit(limit)
        .map(
            series ->
                new LatestValues(
                    measurement, Series.tags(series.getKey()), List.of(series.getValue())))
        .toList();
  }

  private static boolean isMissing(StreamTails.Value waiting, @Nullable Measurement known) {
    return NoValue.is(waiting.field())
        && known != null
        && known.isNumeric(Series.key(waiting.point().tags()), waiting.field().name(), false);
  }

  /// Returns the series that match the filter. If the filter specifies exactly one value for every
  /// tag, the series is looked up without a scan.
  private static Stream<Series> matching(Measurement measurement, TagFilter filter) {
    Set<String> tagNames =
        measurement.columns(Column.Kind.TAG).stream().map(Column::name).collect(Collectors.toSet());
    SortedMap<String, String> exact = new TreeMap<>();
    filter.tags().forEach((name, values) -> values.forEach(value -> exact.put(name, value)));
    boolean isExact =
        exact.keySet().equals(tagNames)
            && filter.tags().values().stream()
                .allMatch(values -> values.size() == 1 && !values.contains(""));
    return isExact
        ? Stream.ofNullable(measurement.series().get(Series.key(exact)))
        : measurement.series().values().stream().filter(filter::matches);
  }

  private static boolean isOf(Series.Value value, String field) {
    return value.column().name().equals(field);
  }

  private static LatestValues.Reading reading(
      String field, double number, @Nullable String text, long timeNanos) {
    JsonNodeFactory json = JsonNodeFactory.instance;
    return new LatestValues.Reading(
        field,
        text == null ? json.numberNode(number) : json.stringNode(Texts.cut(text, TEXT_CHARS_MAX)),
        Instant.EPOCH.plusNanos(timeNanos));
  }

  private static long nanosOf(LatestValues.Reading reading) {
    return ChronoUnit.NANOS.between(Instant.EPOCH, reading.time());
  }
}
