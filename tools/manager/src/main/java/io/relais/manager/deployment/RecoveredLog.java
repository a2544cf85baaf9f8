package io.relais.manager.deployment;

import java.io.IOException;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Comparator;
import java.util.List;

/// Describes the data that `relais cluster recover` has recovered on a node.
///
/// @param historyPoints the number of points in the node's history
/// @param notes warnings about data that may be missing
public record RecoveredLog(Instant logTime, long position, long historyPoints, List<String> notes) {
  /// Sorts from oldest to newest data. Compares the timestamp of the latest change (`logTime`)
  /// before the number of changes (`position`). A former leader can have many log entries that no
  /// other node has confirmed, and still lack entries that a later leader has acknowledged.
  public static final Comparator<RecoveredLog> BY_AGE =
      Comparator.comparing(RecoveredLog::logTime).thenComparingLong(RecoveredLog::position);

  static RecoveredLog parse(String output) throws IOException {
    try {
      String time = value("log time", output);
      String points = value("history points", output);
      return new RecoveredLog(
          time.equals("never") ? Instant.EPOCH : Instant.parse(time),
          Long.parseLong(value("position", output)),
          points.isEmpty() ? 0 : Long.parseLong(points),
          output
              .lines()
              .dropWhile(line -> !line.isEmpty())
              .takeWhile(line -> !line.startsWith("The previous files"))
              .filter(line -> !line.isEmpty() && !line.startsWith("The configuration does not"))
              .toList());
    } catch (DateTimeParseException | NumberFormatException e) {
      throw new IOException("the result of the recovery cannot be parsed:\n" + output, e);
    }
  }

  private static String value(String label, String output) {
    return output
        .lines()
        .filter(line -> line.startsWith(label + "  "))
        .map(line -> line.substring(label.length()).strip())
        .findFirst()
        .orElse("");
  }
}
