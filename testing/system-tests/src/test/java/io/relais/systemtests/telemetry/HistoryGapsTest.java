package io.relais.systemtests.telemetry;

import static io.relais.systemtests.telemetry.Asking.soon;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.api.ApiClient;
import io.relais.storage.DataDirectory;
import io.relais.systemtests.api.Api;
import io.relais.systemtests.cluster.ProcessCluster;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("faults")
class HistoryGapsTest {
  private static final String GAP = "the history lacks the points of home that arrived";
  private static final String SQL = Api.json("{'sql': 'SELECT count(*) FROM HOME'}");

  @RegisterExtension private final ProcessCluster nodes = new ProcessCluster();

  @Test
  void every_reader_reports_a_gap_in_its_time_range() throws IOException {
    Path data = nodes.home().resolve("data");
    nodes.startAlone("n", Map.of(), "data=" + data);
    nodes.api("n").post("/query?q=CREATE+DATABASE+home", "").is(200);
    nodes.api("n").post("/write?db=home", "m n=1").is(204);
    assertThat(influxWarning(nodes.api("n"), "SELECT n FROM m")).isEmpty();
    assertThat(nodes.node("n").process().terminate()).isZero();

    DataDirectory.delete(data.resolve(DataDirectory.HISTORY));
    nodes.startAlone("n", Map.of(), "data=" + data);
    Api api = nodes.api("n");
    assertThat(influxWarning(api, "SELECT n FROM m")).as("the first query").contains(GAP);
    soon(() -> api.post("/write?db=home", "m n=2").is(204));

    assertThat(influxWarning(api, "SELECT n FROM m")).contains(GAP);
    assertThat(api.post("/api/v1/history/sql", SQL).text("warning")).contains(GAP);
    assertThat(
            List.of(
                api.post("/api/v1/history/sql/export", SQL),
                api.get("/api/v1/history/export?measurement=home"),
                api.get("/api/v1/history/line-protocol?measurement=home"),
                api.get("/api/v1/store/backup")))
        .allSatisfy(answer -> assertThat(warningOf(answer)).contains(GAP));
    assertThat(influxWarning(api, "SELECT n FROM m WHERE time > now()")).isEmpty();
    assertThat(warningOf(api.get("/api/v1/history/line-protocol?measurement=home&from=now")))
        .isEmpty();
    assertThat(warningOf(api.post("/api/v1/history/sql", Api.json("{'sql': 'SELECT 1 AS homes'}"))))
        .isEmpty();
  }

  private static String warningOf(Api.Answer answer) {
    return answer.is(200).headers().firstValue(ApiClient.WARNING_HEADER).orElse("");
  }

  private static String influxWarning(Api api, String statement) {
    return api.post("/query?db=home&q=" + URLEncoder.encode(statement, UTF_8), "")
        .is(200)
        .get("results")
        .at("/0/messages/0/text")
        .asString("");
  }
}
