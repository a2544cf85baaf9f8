package io.relais.features.telemetry.imports;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.relais.api.HistoryImport;
import io.relais.rules.history.History;
import io.relais.rules.history.Measurement;
import io.relais.rules.history.Queries;
import io.relais.rules.history.QueryException;
import io.relais.rules.rule.Rule;
import io.relais.runtime.Clock;
import io.relais.spi.Point;
import io.relais.storage.Message;
import io.relais.storage.table.ByteWriter;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Imports the rows of a file as recorded points of a data rule. It validates all rows first. The
/// points are then appended to the rule's stream (its replicated message log), so that every node
/// receives them, even a node that is offline.
///
/// Owner: the importing thread.
public final class Import {
  private static final int ENTRY_BYTES = 128 << 10;
  private static final String RETENTION_ADVICE =
      "To import them, increase the rule's retention or summary retention.";

  /// The user's options for an import.
  ///
  /// @param tags the tags. Each is a column name, or has the form `site=Plant` to take the tag from
  ///   a column with a different name, or `site:lyon` to tag all rows
  /// @param texts the columns whose values are kept exactly as written
  /// @param zone the time zone, or null to use the zone from the header or the rule
  /// @param decimalMark the decimal separator, or null to detect it from the file
  /// @param isRaw whether the file was exported without the `'` that stops spreadsheets from
  ///   running a cell as a formula
  /// @param defaultZone the time zone if neither the file nor the rule has one, or null for UTC
  public record Options(
      List<String> tags,
      List<String> texts,
      @Nullable String timeColumn,
      @Nullable ZoneId zone,
      @Nullable String timeFormat,
      @Nullable Character decimalMark,
      boolean isRaw,
      @Nullable ZoneId defaultZone) {
    /// Whether no option changes how the file is read. `defaultZone` is only a fallback.
    boolean isEmpty() {
      return equals(new Options(List.of(), List.of(), null, null, null, null, false, defaultZone));
    }
  }

  /// Receives the imported points, and queues them for the history of every node.
  public interface Destination {
    void add(Message entry) throws IOException, InterruptedException;

    /// Waits until this node's history contains everything that was added.
    void awaitHistory() throws IOException, InterruptedException;

    /// Returns how many of the data rule's points this node's history has rejected so far.
    long rejectedPoints() throws IOException;
  }

  private final Clock clock;
  private final Rule rule;
  private final History history;
  private final Destination destination;
  private final boolean replaces;

  /// @param replaces whether imported values replace stored values that have the same series, time
  ///   and field
  public Import(
      Rule rule, History history, Destination destination, boolean replaces, Clock clock) {
    this.clock = clock;
    this.rule = rule;
    this.history = history;
    this.destination = destination;
    this.replaces = replaces;
  }

  /// Runs the import, and returns when this node's history contains the points.
  ///
  /// @param encoding the encoding of a text file without a byte order mark
  /// @param skipsRefused whether to leave out the lines that a database cannot store
  /// @throws QueryException if the file is invalid
  public HistoryImport run(
      InputStream upload, Charset encoding, Options options, boolean skipsRefused, boolean isDryRun)
      throws IOException, InterruptedException {
    if (skipsRefused && !rule.isDatabase()) {
      throw new QueryException("Only an import into a database can skip lines");
    }
    if (rule.isDatabase() && !options.isEmpty()) {
      throw new QueryException(
          "A database imports line protocol as it is; leave out the options for tags, times and numbers");
    }
    Queries queries = history.queries();
    try (Queries.Upload file =
            rule.isDatabase() ? queries.receiveLarge(upload) : queries.receive(upload);
        PointSource points = open(file, encoding, options, skipsRefused)) {
      long oldestMillis = clock.millis() - history.keptMillis(rule.name());
      Predicate<Point> isExpired =
          point -> TimeUnit.NANOSECONDS.toMillis(point.timeNanos()) < oldestMillis;
      var expired = new LongAdder();
      var losses = new SummaryLosses(history, rule.name(), replaces, clock.millis());
      HistoryImport checked =
          points.check(
              point -> {
                if (point.timeNanos() < 0) {
                  throw FileText.invalid(
                      "Its time is before 1970, which the history cannot store. Remove it from the file.");
                }
                if (isExpired.test(point)) {
                  expired.increment();
                } else {
                  losses.add(point);
                }
              });
      if (expired.sum() > 0 && expired.sum() == checked.points()) {
        throw PointSource.refusal(
            "All points are older than the rule's retention. " + RETENTION_ADVICE);
      }
      losses.flush();
      HistoryImport.Reading read = checked.reading();
      List<String> notes = new ArrayList<>(read.notes());
      notes.addAll(losses.notes());
      if (expired.sum() > 0) {
        notes.add(
            "The points before %s are left out, because they have expired. %s"
                .formatted(Instant.ofEpochMilli(oldestMillis), RETENTION_ADVICE));
      }
      long rejected = isDryRun ? 0 : send(points, isExpired);
      return new HistoryImport(
          checked.points(),
          // For a data rule that InfluxDB clients write to, `rejected` includes the points that
          // were skipped because a stored 15-minute aggregate covers their time. Subtract them,
          // because they are reported separately.
          rule.isDatabase() ? Math.max(0, rejected - losses.skipped()) : rejected,
          withNotes(read, notes),
          losses.skipped(),
          losses.summarized(),
          losses.overSummaries(),
          expired.sum(),
          checked.refusedLines());
    }
  }

  private PointSource open(
      Queries.Upload file, Charset encoding, Options options, boolean skipsRefused)
      throws IOException {
    if (rule.isDatabase()) {
      // Pass true to tolerate a field with several types, because InfluxDB allows a field's type to
      // differ between shards.
      return new DatabaseFile(
          file.file(), encoding, history.checkWrite(rule.name(), true), skipsRefused);
    }
    Measurement stored =
        history.queries().measurements().stream()
            .filter(measurement -> measurement.name().equalsIgnoreCase(rule.name()))
            .findFirst()
            .orElse(null);
    // The history has converted a Parquet file to JSON in UTF-8.
    return new FilePoints(
        file.file(),
        file.isJson() ? UTF_8 : encoding,
        file.isJson(),
        rule,
        stored,
        options,
        clock.millis());
  }

  private static HistoryImport.Reading withNotes(HistoryImport.Reading read, List<String> notes) {
    return new HistoryImport.Reading(
        read.format(),
        read.time(),
        read.timeZone(),
        read.from(),
        read.to(),
        read.series(),
        read.tags(),
        read.fields(),
        notes,
        read.firstRows());
  }

  /// @return how many points the history has rejected
  private long send(PointSource points, Predicate<Point> isExpired)
      throws IOException, InterruptedException {
    var entry = new ByteWriter(ENTRY_BYTES);
    try {
      long rejected = destination.rejectedPoints();
      points.read(
          point -> {
            if (isExpired.test(point)) {
              return;
            }
            ImportedPoints.write(point, entry);
            if (entry.length() >= ENTRY_BYTES) {
              destination.add(ImportedPoints.message(entry, replaces));
              entry.clear();
            }
          });
      destination.add(ImportedPoints.message(entry, replaces));
      destination.awaitHistory();
      return destination.rejectedPoints() - rejected;
    } catch (IOException e) {
      throw new IOException(
          "The import has stopped: "
              + e.getMessage()
              + ". You can safely repeat it, because identical points count only once",
          e);
    }
  }
}
