package io.relais.cli.ctl;

import java.util.ArrayList;
import java.util.List;
import tools.jackson.databind.JsonNode;

/// Describes to the user how a node parses a file that is imported into the history.
final class ImportPreview {
  private ImportPreview() {}

  static List<String> lines(JsonNode reading) {
    List<String> lines = new ArrayList<>();
    lines.add("format  " + reading.path("format").asString(""));
    lines.add(
        "time    %s; without an offset, in %s"
            .formatted(reading.path("time").asString(""), reading.path("timeZone").asString("")));
    lines.add(
        "range   %s to %s"
            .formatted(reading.path("from").asString("-"), reading.path("to").asString("-")));
    lines.add(
        "series  %s, with the tags %s".formatted(reading.path("series"), reading.path("tags")));
    reading
        .path("fields")
        .forEachEntry((name, kind) -> lines.add("field   " + name + ": " + kind.asString()));
    reading
        .path("firstRows")
        .forEach(
            row ->
                lines.add(
                    "row     %s %s %s"
                        .formatted(
                            row.path("time").asString(), row.path("tags"), row.path("fields"))));
    reading.path("notes").forEach(note -> lines.add("note    " + note.asString()));
    return lines;
  }

  /// Describes how many data points an import contains. Also reports how many are skipped, or kept
  /// only as aggregates per time interval, so that the user knows this before deleting the imported
  /// file.
  static String counts(JsonNode result) {
    long points = result.path("points").asLong();
    long skipped = result.path("skipped").asLong(0);
    long summarized = result.path("summarized").asLong(0);
    long expired = result.path("expired").asLong(0);
    return (skipped + expired == 0 ? "" : (points - skipped - expired) + " of ")
        + points
        + " points"
        + (expired == 0 ? "" : "; older than the retention: " + expired)
        + (skipped == 0
            ? ""
            : "; summaries already cover " + (expired == 0 ? "the other " : "another ") + skipped)
        + (summarized == 0 ? "" : "; only summaries will remain of " + summarized);
  }
}
