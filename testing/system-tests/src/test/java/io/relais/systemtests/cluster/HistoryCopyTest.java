package io.relais.systemtests.cluster;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.relais.api.ApiClient;
import io.relais.systemtests.api.Api;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.URLEncoder;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import tools.jackson.databind.JsonNode;

/// Moves a history to a new node. A slow backup download holds the files of the old node, so the
/// copy lasts as long as the test needs.
@Tag("cluster")
class HistoryCopyTest {
  private static final int POINTS = 1_000;
  private static final String SQL = Api.json("{'sql': 'SELECT 1'}");

  @RegisterExtension final ProcessCluster cluster = new ProcessCluster();

  @Test
  void a_new_node_says_what_it_lacks_and_the_old_node_stays_until_the_copy_is_done()
      throws IOException {
    cluster.embed();
    cluster.create("old");
    Api old = cluster.api("old");
    var _ = query(old, "CREATE DATABASE home");
    writeRandomText(old);
    assertThat(count(old).path("messages")).isEmpty();
    await("the store has deleted the messages")
        .until(
            () ->
                old.get("/metrics").body().contains("relais_rule_backlog_bytes{rule=\"home\"} 0"));

    Api added;
    try (Socket backup = beginBackup()) {
      cluster.ctl("old", "add", "new", cluster.address("new"));
      backup.getInputStream().skipNBytes(1 << 20);
      cluster.start(List.of(cluster.members("old", "new")), "new");
      added = cluster.api("new");
      await().until(() -> historyOf("new", added).equals("copying"));
      backup.getInputStream().skipNBytes(1 << 20);

      assertThat(cluster.ctl("new", "status")).containsPattern("new +ready.* copying");
      assertThat(added.get("/metrics").body()).contains("relais_cluster_history_complete 0");
      assertThat(count(added).at("/messages/0/text").asString())
          .contains("still copying the history of old");
      Api.Answer sql = added.post("/api/v1/history/sql", SQL).is(200);
      assertThat(sql.headers().firstValue(ApiClient.WARNING_HEADER)).contains(sql.text("warning"));
      assertThat(added.get("/api/v1/store/backup").is(409).text("detail"))
          .contains("Take the backup from old");
      assertThat(
              cluster.run(
                  "store",
                  "backup",
                  cluster.home().resolve("store.zip").toString(),
                  "--without-history",
                  "--url",
                  cluster.url("new")))
          .contains("bytes");
      assertThat(added.delete("/api/v1/nodes/old").is(409).text("detail"))
          .contains("points of home would be lost");

      backup.getInputStream().skipNBytes(1 << 20);
      old.post("/write?db=home", "m,id=late n=1").is(204);
      assertThat(count(old).at("/messages/0/text").asString())
          .contains("points of home are still waiting");
    }

    await().atMost(Duration.ofMinutes(1)).until(() -> historyOf("new", added).equals("complete"));
    cluster.ctl("new", "remove", "old");
    await().untilAsserted(() -> assertThat(count(added).has("messages")).isFalse());
    assertThat(count(added).at("/series/0/values/0/1").asInt()).isEqualTo(POINTS + 1);
  }

  /// Writes about 12 MB that do not compress, which is much more than the buffers of a socket hold.
  private static void writeRandomText(Api api) {
    var random = new SplittableRandom(1);
    var lines = new StringBuilder();
    for (int i = 1; i <= POINTS; i++) {
      byte[] text = new byte[12_000];
      random.nextBytes(text);
      lines.append(
          "m,id=%d n=1,text=\"%s\"\n".formatted(i, Base64.getEncoder().encodeToString(text)));
      if (i % 100 == 0) {
        api.post("/write?db=home", lines.toString()).is(204);
        lines.setLength(0);
      }
    }
  }

  private Socket beginBackup() throws IOException {
    var socket = new Socket();
    socket.setReceiveBufferSize(16 << 10);
    socket.connect(
        new InetSocketAddress(
            InetAddress.getLoopbackAddress(), URI.create(cluster.url("old")).getPort()));
    socket
        .getOutputStream()
        .write(
            "GET /api/v1/store/backup HTTP/1.1\r\nHost: localhost\r\nAuthorization: Bearer %s\r\n\r\n"
                .formatted(cluster.api("old").token())
                .getBytes(US_ASCII));
    assertThat(new String(socket.getInputStream().readNBytes(12), US_ASCII))
        .isEqualTo("HTTP/1.1 200");
    return socket;
  }

  private static String historyOf(String node, Api api) {
    return api.get("/api/v1/nodes")
        .is(200)
        .get("items")
        .valueStream()
        .filter(item -> item.get("id").asString().equals(node))
        .findFirst()
        .orElseThrow()
        .at("/history/state")
        .asString("");
  }

  private static JsonNode count(Api api) {
    return query(api, "SELECT count(n) FROM m");
  }

  private static JsonNode query(Api api, String statement) {
    return api.post("/query?db=home&q=" + URLEncoder.encode(statement, UTF_8), "")
        .is(200)
        .get("results")
        .get(0);
  }
}
