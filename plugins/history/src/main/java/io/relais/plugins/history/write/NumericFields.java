package io.relais.plugins.history.write;

import io.relais.plugins.history.table.StoredMeasurement;
import io.relais.rules.history.Series;
import io.relais.rules.rule.NoValue;
import io.relais.spi.Point;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Removes each [NoValue] from a batch where the field is numeric, as `Measurement.isNumeric`
/// defines it. The earlier points of the batch count like stored ones, so that all nodes store the
/// same, however they divide the messages into batches.
///
/// Owner: the history's writer, for one batch.
final class NumericFields {
  private record SeriesField(String series, String field) {}

  private final StoredMeasurement measurement;
  private final Map<SeriesField, Boolean> isNumeric = new HashMap<>();
  private final Set<String> withNumbers = new HashSet<>();

  NumericFields(StoredMeasurement measurement) {
    this.measurement = measurement;
  }

  List<Point> withoutWords(List<Point> points) {
    Set<String> withWords = new HashSet<>();
    for (Point point : points) {
      for (Point.Field field : point.fields()) {
        if (NoValue.is(field)) {
          withWords.add(field.name());
        }
      }
    }
    if (withWords.isEmpty()) {
      return points;
    }
    List<Point> kept = new ArrayList<>(points.size());
    for (Point point : points) {
      String series = Series.key(point.tags());
      List<Point.Field> fields = new ArrayList<>(point.fields().size());
      for (Point.Field field : point.fields()) {
        if (!withWords.contains(field.name()) || keeps(series, field)) {
          fields.add(NoValue.is(field) ? NoValue.asText(field) : field);
        }
      }
      if (!fields.isEmpty()) {
        kept.add(new Point(point.timeNanos(), point.tags(), fields));
      }
    }
    return kept;
  }

  private boolean keeps(String series, Point.Field field) {
    var key = new SeriesField(series, field.name());
    if (NoValue.is(field)) {
      Boolean known = isNumeric.get(key);
      if (known == null
          ? measurement.isNumeric(series, field.name(), withNumbers.contains(field.name()))
          : known) {
        return false;
      }
    } else if (field.text() == null) {
      withNumbers.add(field.name());
    }
    isNumeric.put(key, field.text() == null);
    return true;
  }
}
