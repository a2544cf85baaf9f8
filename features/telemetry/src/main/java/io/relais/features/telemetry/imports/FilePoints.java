package io.relais.features.telemetry.imports;

import static java.util.Objects.requireNonNull;

import io.relais.api.HistoryImport;
import io.relais.formats.SavedText;
import io.relais.rules.history.Measurement;
import io.relais.rules.history.Series;
import io.relais.rules.rule.PlainValue;
import io.relais.rules.rule.Points;
import io.relais.rules.rule.Quantities;
import io.relais.rules.rule.Rule;
import io.relais.rules.rule.Texts;
import io.relais.rules.rule.Unreadable;
import java.io.EOFException;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Path;
import java.time.ZoneId;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.zip.ZipException;
import org.jspecify.annotations.Nullable;

/// Converts a file into points. It surveys all rows first, because a single row does not reveal how
/// the file represents times, numbers and series.
///
/// Owner: one import.
final class FilePoints implements PointSource {
  private interface TimedRowTaker {
    void take(FileRow row, TimeColumns.Written when)
        throws IOException, InterruptedException, Unreadable;
  }

  private final Path file;
  private final boolean wasParquet;
  private final Import.Options options;
  private final Rule rule;
  private final @Nullable Measurement stored;
  private final Findings findings = new Findings();
  private final PointSpool converted;
  private final ColumnNames names;
  private final TimeColumns time;
  private final Map<String, FieldColumn> fields = new LinkedHashMap<>(); // by column
  // the file's measurement names; two are enough to tell that there are several
  private final Set<String> measurements = new HashSet<>();
  private Charset charset; // replaced if the file has a byte order mark
  private boolean hasDatesAlone = true;
  private boolean tagsMeasurement;
  private long rows;
  private @Nullable MessageRows messages; // null if the rows are not MQTT messages
  private long otherRows; // rows whose topic does not match the rule's filter

  /// @param stored the measurement in which the data rule has already stored points, or null if
  ///   there is none
  FilePoints(
      Path file,
      Charset encoding,
      boolean wasParquet,
      Rule rule,
      @Nullable Measurement stored,
      Import.Options options,
      long nowMillis)
      throws IOException {
    this.file = file;
    charset = encoding;
    this.wasParquet = wasParquet;
    this.options = options;
    this.rule = rule;
    this.stored = stored;
    names = new ColumnNames(rule, stored, options, findings);
    ZoneId ofRule = rule.layout().timeZone();
    time =
        new TimeColumns(
            options, ofRule == null ? options.defaultZone() : ofRule, findings, nowMillis);
    converted = new PointSpool(requireNonNull(file.toAbsolutePath().getParent()));
  }

  @Override
  public HistoryImport check(Taker check) throws IOException, InterruptedException {
    try {
      String otherTopic = surveyTopics();
      var hidden = new HiddenTags();
      eachPoint((row, when) -> survey(row, when, hidden));
      reportOtherRows(otherTopic);
      names.requireTags(
          !measurements.isEmpty(),
          messages != null || otherTopic == null
              ? ""
              : " Topics like %s do not provide the tag, because they do not match the filter %s."
                  .formatted(otherTopic, rule.filter()));
      decide(hidden);
    } catch (ZipException | EOFException unused) {
      throw PointSource.refusal("The compressed file is damaged or truncated.");
    } catch (SavedText.UndecodableTextException e) {
      throw PointSource.refusal(e);
    } catch (Unreadable e) {
      throw PointSource.refusal(e.getMessage());
    }
    convert(
        point -> {
          check.take(point);
          findings.see(point);
          converted.add(point);
        });
    Map<String, String> described = new LinkedHashMap<>();
    for (FieldColumn column : fields.values()) {
      String kind = column.describe();
      if (kind != null) {
        described.merge(column.field.name(), kind, (first, other) -> first + " and " + other);
      }
    }
    if (described.size() > Rule.FIELDS_MAX) {
      throw PointSource.refusal(
          "The file has %d fields, but a measurement can have at most 200. Export its measurements one by one, each for its own rule."
              .formatted(described.size()));
    }
    return findings.summary(charset, time.describe(), time.zone().getId(), described);
  }

  /// Determines whether the rows are MQTT messages, unless an option declares the `topic` column to
  /// be a tag.
  ///
  /// @return a topic from the file that does not match the filter, or null if there is none
  private @Nullable String surveyTopics() throws IOException, InterruptedException {
    try (var text = new FileText(file, charset)) {
      charset = text.charset();
      if (names.isRequestedTag(TopicSurvey.TOPIC) || !text.contains(TopicSurvey.TOPIC)) {
        return null;
      }
    }
    var topics = new TopicSurvey(rule, stored, names.fixedTags());
    eachRow(topics::survey);
    TopicSurvey.Matches matches = topics.matches();
    if (matches != null) {
      messages = new MessageRows(rule, stored, matches, names, findings);
    }
    return topics.otherTopic();
  }

  private void reportOtherRows(@Nullable String otherTopic) {
    if (otherRows > 0) {
      findings.note(
          "%d rows are left out, because they have no topic that matches the filter %s.%s"
              .formatted(
                  otherRows,
                  rule.filter(),
                  otherTopic == null ? "" : " One row has the topic " + otherTopic + "."));
    }
  }

  private void survey(FileRow row, TimeColumns.Written when, HiddenTags hidden) throws Unreadable {
    time.survey(when);
    hasDatesAlone = hasDatesAlone && when.isDateAlone();
    String series = Fingerprint.of(Series.key(takeTags(row)) + row.measurement());
    if (row.measurement() != null && measurements.size() < 2) {
      measurements.add(row.measurement());
    }
    hidden.survey(row, when.text(), series, column -> !names.isKnown(column));
    for (Map.Entry<String, @Nullable Object> cell : row.cells().entrySet()) {
      FieldColumn column = column(cell.getKey());
      Object value = cell.getValue();
      if (value != null) {
        column.survey(value, series);
      }
    }
  }

  /// Removes the tags from a row and returns them. If only two columns remain, a value and its
  /// unit, and the data rule defines a unit for that field, the two cells are also merged into one,
  /// like `1.2 kW`.
  private SortedMap<String, String> takeTags(FileRow row) throws Unreadable {
    SortedMap<String, String> tags = names.takeTags(row);
    if (row.cells().size() == 2 && names.hasUnitColumn()) {
      List<String> pair =
          row.cells().keySet().stream()
              .sorted(Comparator.comparing(name -> HiddenTags.UNIT.matcher(name).matches()))
              .toList();
      if (HiddenTags.UNIT.matcher(pair.getLast()).matches()
          && !names.isKnown(pair.getLast())
          && column(pair.getFirst()).field.unit() != null) {
        Object unit = row.cells().remove(pair.getLast());
        row.cells()
            .computeIfPresent(
                pair.getFirst(),
                (unused, value) ->
                    unit == null || Quantities.guess(value.toString()) == null
                        ? value
                        : new PlainValue(value + " " + unit));
      }
    }
    return tags;
  }

  private FieldColumn column(String name) {
    return fields.computeIfAbsent(
        name, unused -> new FieldColumn(name, names.field(name), findings));
  }

  private void decide(HiddenTags hidden) throws Unreadable {
    Set<String> tags = hidden.tags();
    if (tags.containsAll(fields.keySet())) {
      tags = Set.of();
    }
    for (String tag : tags) {
      names.addTag(tag);
      fields.remove(tag);
      findings.note(tag + " is treated as a tag. If that is wrong, use --text.");
    }
    long conflicts = hidden.conflicts(tags);
    if (hasDatesAlone && !hidden.isRare(conflicts)) {
      throw FileText.invalid(
          "Several rows have the same date, and no time of day. Specify the time-of-day column, like"
              + " --time-column Date+Hour, or use --tag for the column that tells series apart.");
    }
    if (conflicts > 0) {
      findings.note(
          "Some rows have the same time but different values, and all are stored. This is expected when"
              + " daylight saving time ends. If a column tells their series apart, use --tag.");
    }
    // Keep the file's measurement name as a tag if there are several names, if the tag is already
    // known, or if a field is just called `value` and would be meaningless without it.
    tagsMeasurement =
        measurements.size() > 1
            || names.isKnown("measurement")
            || (fields.containsKey("value") && !names.isKnown("value"));
    if (!tagsMeasurement) {
      measurements.forEach(
          measurement ->
              findings.note(
                  "The name of the measurement, "
                      + measurement
                      + ", is left out. To keep it, use --tag measurement."));
    }
    Set<Character> marks = new HashSet<>();
    fields.values().forEach(fieldColumn -> marks.addAll(fieldColumn.marks));
    for (FieldColumn column : fields.values()) {
      column.decide(marks, options.decimalMark());
    }
  }

  @Override
  public void read(Sender sender) throws IOException, InterruptedException {
    converted.read(sender);
  }

  @Override
  public void close() throws IOException {
    converted.close();
  }

  private void convert(Taker taker) throws IOException, InterruptedException {
    eachPoint(
        (row, when) -> {
          SortedMap<String, String> tags = takeTags(row);
          if (tagsMeasurement
              && row.measurement() != null
              && !row.measurement().equals(rule.name())) {
            tags.merge(
                "measurement",
                Texts.name(row.measurement()),
                (inner, outer) -> outer + "." + inner);
          }
          var points = new Points();
          Map<String, Object> values = new LinkedHashMap<>();
          for (Map.Entry<String, @Nullable Object> cell : row.cells().entrySet()) {
            Object value = cell.getValue();
            if (value != null) {
              FieldColumn column = column(cell.getKey());
              points.put(values, column.field.name(), column.read(value));
            }
          }
          long nanos = time.nanos(when, Fingerprint.of(Series.key(tags)));
          if (!values.isEmpty()) {
            points.add(new Points.Row(nanos, tags, values), false);
            taker.take(points.points().getFirst());
          }
        });
  }

  /// Passes each row and its time to `taker`. If the rows are MQTT messages, it skips those whose
  /// topic does not match the data rule's filter.
  private void eachPoint(TimedRowTaker taker) throws IOException, InterruptedException {
    otherRows = 0;
    eachRow(
        row -> {
          if (messages != null && !messages.matches(row)) {
            otherRows++;
            return;
          }
          TimeColumns.Written when = time.take(row);
          taker.take(messages == null ? row : messages.translated(row), when);
        });
  }

  private void eachRow(FileRow.Taker taker) throws IOException, InterruptedException {
    rows = 0;
    var text = new FileText(file, charset);
    try (text) {
      if (wasParquet || JsonRows.isLikely(text.start())) {
        findings.format = wasParquet ? "Parquet" : "JSON";
        JsonRows.read(
            text,
            row -> {
              rows++;
              taker.take(row);
            });
      } else if (LineRows.isLikely(text.start())) {
        findings.format = "line protocol";
        LineRows.read(text, taker);
      } else {
        new CsvRows(
                text,
                time.preview(text.start()),
                options.isRaw(),
                new InfluxColumns(names::isKnown, findings),
                findings)
            .read(taker);
      }
    } catch (Unreadable e) {
      throw PointSource.refusal(
          (text.line() > 0 ? "Line " + text.line() : "Row " + rows) + ": " + e.getMessage());
    }
  }
}
