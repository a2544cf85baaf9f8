package io.relais.manager.deployment;

import java.io.IOException;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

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

  /// A node's data cannot be recovered. The message says why.
  public static final class UnrecoverableException extends IOException {
    private static final long serialVersionUID = 1;

    UnrecoverableException(String reason) {
      super(reason);
    }
  }

  /// @param output the output of `recover_data` in `data.sh`
  /// @return null if the node has no data of a cluster
  public static @Nullable RecoveredLog parse(String output) throws IOException {
    NodeOutput said = NodeOutput.parse(output);
    if (said.result().equals("no-data")) {
      return null;
    }
    if (!said.succeeded()) {
      throw new UnrecoverableException(said.failure());
    }
    JsonNode json = said.json();
    if (!json.path("logTimeMillis").isNumber() || !json.path("position").isNumber()) {
      throw new IOException("the result of the recovery cannot be parsed:\n" + said.text());
    }
    return new RecoveredLog(
        Instant.ofEpochMilli(json.path("logTimeMillis").asLong()),
        json.path("position").asLong(),
        json.path("historyPoints").asLong(0),
        json.path("notes").valueStream().map(JsonNode::asString).toList());
  }
}
