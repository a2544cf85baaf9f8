package io.relais.api;

import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_NULL;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The result of importing a file into the history, or of a dry run. Returned by `POST
/// /api/v1/history/import`.
///
/// @param points The number of points in the file, including points that the history already had.
/// @param rejected The number of points that the history rejected during the import because it
///   reached a limit. The count covers the whole measurement that the file is imported into, so it
///   can include points from live MQTT messages. Always 0 for a dry run.
/// @param reading How Relais interpreted the file.
/// @param skipped The number of points that are skipped, wholly or in part, because the history
///   keeps only a 15-minute summary (aggregated values) for their series and time, and so cannot
///   tell whether they are new.
/// @param summarized The number of points that are not skipped, but are older than the retention
///   period for points. Only their 15-minute summaries (aggregated values) will remain.
/// @param overSummaries With `replace`, the number of points for whose series and time the history
///   keeps only a 15-minute summary. They replace such a summary whole, with all its values.
/// @param expired The number of points that are left out, because they are older than the retention
///   periods for both points and summaries.
/// @param refusedLines The lines that a database cannot store, and that the import has left out.
///   Null unless `skipRefused` was set.
public record HistoryImport(
    long points,
    long rejected,
    Reading reading,
    long skipped,
    long summarized,
    long overSummaries,
    long expired,
    @JsonInclude(NON_NULL) @Nullable List<RefusedLine> refusedLines) {

  /// A line of an imported file that a database cannot store.
  ///
  /// @param number The number of the line in the file, starting at 1.
  /// @param reason Why the line cannot be stored.
  /// @param text The whole line.
  public record RefusedLine(long number, String reason, String text) {}

  /// How Relais interpreted an imported file.
  ///
  /// @param format The detected format: `CSV`, `CSV of InfluxDB 1`, `CSV of InfluxDB 2`, `JSON`,
  ///   `Parquet` or `line protocol`. If the file is not UTF-8, its character set follows, as in
  ///   `CSV in windows-1252`.
  /// @param time A description of where the times come from: the time columns, followed by their
  ///   format or date order if that was specified or had to be detected.
  /// @param timeZone The time zone that was used for times without an offset.
  /// @param from The time of the earliest point. Null if the file has no points.
  /// @param to The time of the latest point. Null if the file has no points.
  /// @param series The number of series in the file, counted up to 100,000.
  /// @param tags The names of the tags, sorted.
  /// @param fields The type and unit of each field by field name, such as `number`, `number in °C`,
  ///   `text` or `number and text`. If the file is imported into a database for InfluxDB clients (a
  ///   [RuleDefinition] with `database` set), the types are `floats`, `integers`, `booleans` and
  ///   `strings`.
  /// @param notes Notes on what was left out, converted or guessed.
  /// @param firstRows A preview of up to five points from the start of the file.
  public record Reading(
      String format,
      String time,
      String timeZone,
      @Nullable Instant from,
      @Nullable Instant to,
      int series,
      List<String> tags,
      Map<String, String> fields,
      List<String> notes,
      List<RulePreview.Row> firstRows) {}
}
