package io.relais.systemtests.telemetry;

import static org.awaitility.Awaitility.await;

import io.relais.api.Json;
import io.relais.systemtests.api.Api;
import io.relais.systemtests.cluster.ProcessCluster;
import java.util.List;
import java.util.Map;
import org.awaitility.core.ThrowingRunnable;

/// What the tests of telemetry ask the API.
public final class Asking {
  private Asking() {}

  public static void soon(ThrowingRunnable assertion) {
    await().pollInSameThread().atMost(ProcessCluster.PATIENCE).untilAsserted(assertion);
  }

  /// The rows as JSON, with single quotation marks.
  public static String sql(Api api, String sql) {
    return api.post("/api/v1/history/sql", Json.MAPPER.writeValueAsString(Map.of("sql", sql)))
        .is(200)
        .get("rows")
        .toString()
        .replace('"', '\'');
  }

  /// Each active alarm as its name and subject.
  public static List<String> alarms(Api api) {
    return api.get("/api/v1/alarms")
        .is(200)
        .get("items")
        .valueStream()
        .filter(alarm -> alarm.get("clearedAt").isNull())
        .map(alarm -> alarm.get("name").asString() + " " + alarm.get("subject").asString(""))
        .toList();
  }
}
