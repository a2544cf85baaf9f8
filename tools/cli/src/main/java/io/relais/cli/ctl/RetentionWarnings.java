package io.relais.cli.ctl;

import io.relais.api.ApiClient;
import io.relais.api.ApiFailure;
import io.relais.api.Problem;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.JsonNode;

/// After a change that shortens a retention period, warns the operator how much stored time series
/// data will be deleted.
final class RetentionWarnings {
  static final String PATH = HistoryCommands.PATH + "pending-deletions";

  private static final int PRINTED_MAX = 5;

  private RetentionWarnings() {}

  /// Prints the warnings. Never fails, because the change has already been made.
  static void print(ApiOptions options, ApiClient api) {
    try {
      // Each cluster node reports on its own history, so a measurement can be listed
      // several times. Keep one warning per measurement.
      Map<String, String> byMeasurement = new LinkedHashMap<>();
      for (JsonNode pending : Lists.all(api, PATH, Map.of())) {
        byMeasurement.putIfAbsent(
            pending.get("measurement").asString(), pending.get("message").asString());
      }
      byMeasurement.values().stream().limit(PRINTED_MAX).forEach(options::warn);
      if (byMeasurement.size() > PRINTED_MAX) {
        options.warn(
            "%d more measurements will lose data; see 'relais ctl history pending'"
                .formatted(byMeasurement.size() - PRINTED_MAX));
      }
    } catch (IOException | ApiFailure e) {
      // Ignore 403 and 404: the API key may lack the required scope, and a node without data rules
      // lacks the endpoint. The `history-deletion-pending` alarm still warns the operator.
      Problem problem = e instanceof ApiFailure refusal ? refusal.problem() : null;
      if (problem == null || !List.of(403, 404).contains(problem.status())) {
        options.warn(
            "could not check whether a shorter retention will delete data: " + e.getMessage());
      }
    }
  }
}
