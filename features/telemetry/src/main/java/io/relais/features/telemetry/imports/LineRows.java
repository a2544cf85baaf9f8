package io.relais.features.telemetry.imports;

import static java.util.Objects.requireNonNull;

import io.relais.rules.rule.LinePayload;
import io.relais.rules.rule.Reading;
import io.relais.rules.rule.Unreadable;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Reads the rows of a file in line protocol, as written by `influx_inspect export` and `influxd
/// inspect export-lp`.
final class LineRows {
  private static final Pattern LINE = Pattern.compile("[^\\s,;=\"].* [^\\s=]+=.* \\d{10,19} *");

  private LineRows() {}

  static boolean isLikely(String start) {
    return start.startsWith("# INFLUXDB EXPORT")
        || start
            .lines()
            .filter(LineRows::hasPoint)
            .limit(1)
            .anyMatch(line -> new LinePayload(line, "").isLikely() && LINE.matcher(line).matches());
  }

  private static boolean hasPoint(String line) {
    return !line.isBlank()
        && !line.startsWith("#")
        && !line.startsWith("CREATE DATABASE ")
        && !line.startsWith("CREATE RETENTION ");
  }

  static void read(FileText text, FileRow.Taker taker)
      throws IOException, InterruptedException, Unreadable {
    var context = new ExportContext();
    for (String line = text.nextLine(); line != null; line = text.nextLine()) {
      if (line.startsWith("#")) {
        context.onComment(line);
      } else if (hasPoint(line.stripLeading())) {
        context.onPoint();
        Reading point = requireNonNull(new LinePayload(line, "").read().readings()).getFirst();
        Map<String, @Nullable Object> cells = JsonRows.cells(point.values());
        cells.put("_time", point.time());
        Map<String, String> tags = new HashMap<>(point.tags());
        taker.take(new FileRow(cells, tags, tags.remove("measurement"), true));
      }
    }
  }
}
