package io.relais.api;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// What an import has done.
///
/// @param points in the file, also those that the history had already
/// @param rejected points of the rule that reached a limit of the history meanwhile
/// @param skipped points that are not stored, wholly or in part, because summaries cover them
/// @param summarized other points of which only summaries will remain, because of their age
public record HistoryImport(
    long points, long rejected, @Nullable Reading reading, long skipped, long summarized) {
  /// As in release 1.2.0.
  public HistoryImport(long points, long rejected, @Nullable Reading reading) {
    this(points, rejected, reading, 0, 0);
  }

  public HistoryImport(long points, long rejected) {
    this(points, rejected, null);
  }

  /// How the file was read.
  ///
  /// @param time its columns, and their format if that is not a usual one
  /// @param timeZone of times without an offset
  /// @param series how many, counted up to 100,000
  /// @param fields each with `number`, `text` or both, and with its unit
  /// @param notes what was left out, converted or guessed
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
