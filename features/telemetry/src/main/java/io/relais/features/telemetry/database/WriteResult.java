package io.relais.features.telemetry.database;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The outcome of the lines in one write request.
///
/// Owner: the request's thread. Limits: quotes at most [#INVALID_LINES_MAX] invalid lines.
public final class WriteResult {
  private static final int INVALID_LINES_MAX = 100;

  private final List<String> invalidLines = new ArrayList<>();
  private long invalid;
  private long dropped;
  private @Nullable String dropReason;
  private boolean hasValidLines;

  void onValid() {
    hasValidLines = true;
  }

  void onInvalid(String line, String reason) {
    if (invalid++ < INVALID_LINES_MAX) {
      invalidLines.add("unable to parse '" + line + "': " + reason);
    }
  }

  /// Records a valid line that the database does not accept.
  void onDropped(String reason) {
    if (dropped++ == 0) {
      dropReason = reason;
    }
  }

  /// Returns the error message for the response. It must keep InfluxDB's wording, because Telegraf
  /// and other clients search it for certain phrases.
  ///
  /// @return null if all lines were stored
  public @Nullable String error() {
    List<String> reasons = new ArrayList<>(invalidLines);
    if (invalid > invalidLines.size()) {
      reasons.add("unable to parse " + (invalid - invalidLines.size()) + " more lines");
    }
    if (dropReason != null) {
      reasons.add(dropReason);
    }
    if (reasons.isEmpty()) {
      return null;
    }
    String text = String.join("\n", reasons);
    return hasValidLines ? "partial write: " + text + " dropped=" + dropped : text;
  }
}
