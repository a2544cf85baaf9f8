package io.relais.features.telemetry.historyapi;

import static java.util.Objects.requireNonNullElse;
import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.mapping;
import static java.util.stream.Collectors.toList;

import io.relais.api.Items;
import io.relais.api.LatestValues;
import io.relais.rest.Call;
import io.relais.rest.Pages;
import io.relais.rules.history.Measurement;
import io.relais.rules.history.Queries;
import io.relais.rules.history.Series;
import io.relais.rules.history.TagFilter;
import java.io.IOException;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;

/// The page of series that a request selects.
///
/// Owner: one API request. Limits: a page ends early at about [#PAGE_BYTES], because a series can
/// have 2,000 fields, and at as many characters of long strings.
final class SeriesPage {
  private static final long PAGE_BYTES = 8 << 20;
  private static final int READING_BYTES = 200;

  private record Found(Measurement measurement, Series series) {
    String id() {
      return measurement.name() + "/" + series.key();
    }
  }

  /// @param cursor the cursor of the previous page, or empty
  /// @param measurement empty for all measurements
  /// @param containsText tests the names of measurements and the keys of series
  record Request(
      String cursor,
      int limit,
      String measurement,
      Predicate<String> containsText,
      TagFilter tags) {
    static Request of(Call call) {
      return new Request(
          requireNonNullElse(call.cursor(), ""),
          call.limit(),
          requireNonNullElse(call.query("measurement"), ""),
          call.substringFilter("filter"),
          HistoryEndpoints.tags(call.repeated("tag")));
    }
  }

  /// See [Queries#exactLatest].
  interface ExactReader {
    @Nullable List<List<Series.Exact>> read(
        Measurement measurement, List<Series> series, long charsMax) throws IOException;
  }

  private final List<Found> found; // has more than `size` items if there is a next page
  private int size;

  SeriesPage(Request request, NavigableMap<String, Measurement> byName) {
    String[] after = request.cursor.split("/", 2);
    String requested = request.measurement;
    Predicate<String> containsText = request.containsText;
    found =
        byName.tailMap(after[0]).values().stream()
            .filter(
                measurement ->
                    requested.isEmpty() || measurement.name().equalsIgnoreCase(requested))
            .flatMap(
                measurement ->
                    (after.length == 2 && measurement.name().equals(after[0])
                            ? measurement.series().tailMap(after[1], false)
                            : measurement.series())
                        .values().stream().map(series -> new Found(measurement, series)))
            .filter(
                item ->
                    (containsText.test(item.measurement.name())
                            || containsText.test(item.series.key()))
                        && request.tags.matches(item.series))
            .limit(request.limit + 1L)
            .toList();
    for (long bytes = 0; size < Math.min(found.size(), request.limit) && bytes < PAGE_BYTES; ) {
      Series series = found.get(size++).series;
      bytes += series.key().length() + (long) READING_BYTES * series.latest().size();
    }
  }

  Items<io.relais.api.Series> describe() {
    return Pages.first(
        found,
        size,
        Found::id,
        item ->
            new io.relais.api.Series(
                item.measurement.name(),
                item.series.tags(),
                item.series.latest().stream().map(value -> value.column().name()).toList()));
  }

  Items<LatestValues> latest(ExactReader reader, Consumer<String> warn) throws IOException {
    Map<Series, List<Series.Exact>> exact;
    while ((exact = exactValues(reader)) == null && size > 1) {
      size /= 2;
    }
    if (exact == null) {
      warn.accept("the strings of this series are too long for one response, and are shortened");
    }
    Map<Series, List<Series.Exact>> values = requireNonNullElse(exact, Map.of());
    return Pages.first(found, size, Found::id, item -> latest(item, values.get(item.series)));
  }

  /// @return null if the strings are too long for one page
  private @Nullable Map<Series, List<Series.Exact>> exactValues(ExactReader reader)
      throws IOException {
    Map<Series, List<Series.Exact>> values = new HashMap<>();
    long charsLeft = PAGE_BYTES;
    Map<Measurement, List<Series>> byMeasurement =
        found.subList(0, size).stream()
            .collect(groupingBy(Found::measurement, mapping(Found::series, toList())));
    for (Map.Entry<Measurement, List<Series>> part : byMeasurement.entrySet()) {
      List<List<Series.Exact>> read = reader.read(part.getKey(), part.getValue(), charsLeft);
      if (read == null) {
        return null;
      }
      for (int i = 0; i < read.size(); i++) {
        values.put(part.getValue().get(i), read.get(i));
        for (Series.Exact value : read.get(i)) {
          charsLeft -= value.value() instanceof String text ? text.length() : 0;
        }
      }
    }
    return values;
  }

  private static LatestValues latest(Found item, @Nullable List<Series.Exact> exact) {
    Stream<Series.Exact> values =
        exact == null ? item.series.latest().stream().map(Series.Exact::of) : exact.stream();
    return new LatestValues(
        item.measurement.name(),
        item.series.tags(),
        values
            .map(
                value ->
                    new LatestValues.Reading(
                        value.field(),
                        json(value.value()),
                        Instant.EPOCH.plusNanos(value.timeNanos())))
            .toList());
  }

  private static JsonNode json(Object value) {
    JsonNodeFactory json = JsonNodeFactory.instance;
    return switch (value) {
      case Double number -> json.numberNode(number);
      case Long integer -> json.numberNode(integer);
      default -> json.stringNode((String) value);
    };
  }
}
