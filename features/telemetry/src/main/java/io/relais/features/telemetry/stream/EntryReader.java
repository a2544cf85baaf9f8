package io.relais.features.telemetry.stream;

import io.relais.features.telemetry.alarm.ValueAlarms;
import io.relais.features.telemetry.imports.ImportedPoints;
import io.relais.features.telemetry.lines.WrittenLines;
import io.relais.formats.protobuf.Sparkplug;
import io.relais.rules.history.Corrections;
import io.relais.rules.history.Deletion;
import io.relais.rules.history.History;
import io.relais.rules.rule.Arrival;
import io.relais.rules.rule.Decoded;
import io.relais.rules.rule.PointReader;
import io.relais.rules.rule.Points;
import io.relais.rules.rule.Unreadable;
import io.relais.spi.Batch;
import io.relais.spi.Point;
import io.relais.spi.Sink;
import io.relais.storage.Births;
import io.relais.storage.StreamBlock;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Converts the stored messages of a data rule to the points that one sink receives.
///
/// Owner: the thread that writes to that sink.
final class EntryReader {
  private final ActiveRule active;
  private final long stream;
  private final Sink sink;
  private final Births births;
  private final PointReader reader;
  private final @Nullable TextFields textFields;
  private final SeriesGrowth growth = new SeriesGrowth(this::isStored);

  /// @param textFields null if the sink is the history or the alarms, which have their own rules
  ///   for words like `unavailable`
  EntryReader(
      ActiveRule active, long stream, Sink sink, Births births, @Nullable TextFields textFields) {
    this.textFields = textFields;
    this.active = active;
    this.stream = stream;
    this.sink = sink;
    this.births = births;
    reader = new PointReader(active.rule(), active.libraries());
  }

  /// @return null if the stored message is not meant for this sink
  @Nullable List<Point> read(StreamBlock.Entry entry) throws Unreadable {
    return read(entry, topic -> births.at(topic, stream, entry.offset()));
  }

  /// @param metrics returns the Sparkplug metric definitions, see [Arrival]
  @Nullable List<Point> read(StreamBlock.Entry entry, UnaryOperator<String> metrics)
      throws Unreadable {
    if (DeletionEntry.isIn(entry.message())) {
      return null;
    }
    if (ImportedPoints.isIn(entry.message())) {
      return sink instanceof History ? ImportedPoints.read(entry.message()) : null;
    }
    if (WrittenLines.isIn(entry.message())) {
      if (sink instanceof Republisher) {
        // lines from an InfluxDB client, stored before the data rule was changed to republish
        return null;
      }
      return sink.needsPoints()
          ? WrittenLines.read(entry.message(), active.seriesKeys())
          : List.of();
    }
    if (active.rule().isDatabase()) {
      throw new Unreadable(
          Unreadable.Reason.INVALID_PAYLOAD,
          "The message was recorded before the rule became a database.");
    }
    // Skip decoding if the sink needs no points and the rule has no schema or condition to check.
    // Also skip it for the republisher, which checks them itself.
    if (sink instanceof Republisher || !(sink.needsPoints() || reader.isSelective())) {
      return List.of();
    }
    Arrival arrival = active.withTrustedStamp(Arrival.of(entry, metrics));
    Decoded payload = reader.admit(arrival);
    if (payload == null) {
      return null;
    }
    if (!sink.needsPoints()) {
      return List.of();
    }
    Points points =
        reader.read(
            arrival,
            payload,
            sink instanceof ValueAlarms ? PointReader.Purpose.ALARMS : PointReader.Purpose.STORAGE);
    Unreadable problem = points.problem();
    if (problem != null) {
      active.errors().onUnreadable(entry, problem);
    }
    Unreadable notice = points.notice();
    if (notice != null) {
      active.errors().onNotice(entry, notice);
    }
    if (sink instanceof History && !points.rows().isEmpty()) {
      Unreadable grown =
          growth.observe(
              arrival.topic(), entry.message().publisher(), points.rows().getFirst().tags());
      if (grown != null) {
        active.errors().onNotice(entry, grown);
      }
    }
    if (textFields == null) {
      return points.points();
    }
    List<Point> sent = textFields.filter(points.points());
    return active.sinkTags().isEmpty() ? sent : sent.stream().map(this::withSinkTags).toList();
  }

  /// Returns the Sparkplug metric definitions that [#read] needs for a message, by birth topic.
  Map<String, String> birthsOf(StreamBlock.Entry entry) {
    String topic = Sparkplug.topicOf("BIRTH", entry.message().topic());
    return topic != null && (sink.needsPoints() || reader.isSelective())
        ? Map.of(topic, births.at(topic, stream, entry.offset()))
        : Map.of();
  }

  /// Adds the rule's extra tags for sinks to a point. An extra tag is skipped if the rule already
  /// has a tag or field with that name, because databases need distinct column names.
  private Point withSinkTags(Point point) {
    SortedMap<String, String> tags = new TreeMap<>(point.tags());
    active
        .sinkTags()
        .forEach(
            (name, value) -> {
              if (active.rule().fields().stream()
                      .noneMatch(field -> name.equalsIgnoreCase(field.name()))
                  && point.fields().stream()
                      .noneMatch(field -> name.equalsIgnoreCase(field.name()))) {
                tags.putIfAbsent(name, value);
              }
            });
    return new Point(point.timeNanos(), tags, point.fields());
  }

  /// Whether a stored message deletes or replaces data that the sink already has. Such a message
  /// must be in a separate batch.
  boolean isCorrection(StreamBlock.Entry entry) {
    return DeletionEntry.isIn(entry.message())
        ? sink instanceof History || sink instanceof ValueAlarms
        : sink instanceof History && ImportedPoints.replacesValues(entry.message());
  }

  /// Applies an entry that deletes or replaces data in the sink (see [#isCorrection]).
  void correct(StreamBlock.Entry entry, Batch batch, Sink.Rejections rejections)
      throws IOException, InterruptedException {
    Deletion deletion =
        DeletionEntry.isIn(entry.message()) ? DeletionEntry.read(entry.message()) : null;
    if (sink instanceof ValueAlarms alarms) {
      if (deletion != null && deletion.isOfWholeSeries()) {
        alarms.forget(batch.measurement(), deletion.tags());
      }
      return;
    }
    if (deletion == null) {
      corrections().overwrite(batch, rejections);
    } else {
      delete(entry);
      // writes no points, but records that this message was processed
      sink.write(batch, rejections);
    }
  }

  /// Applies a [DeletionEntry] to the history.
  void delete(StreamBlock.Entry entry) throws IOException {
    corrections().delete(active.rule().name(), DeletionEntry.read(entry.message()));
  }

  private Corrections corrections() throws IOException {
    Corrections corrections = ((History) sink).corrections();
    if (corrections == null) {
      throw new IOException("The history of this node cannot delete or replace values");
    }
    return corrections;
  }

  private boolean isStored(SortedMap<String, String> tags) {
    return sink instanceof History history && history.hasSeries(active.rule().name(), tags);
  }
}
