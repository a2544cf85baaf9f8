package io.relais.systemtests.dashboard;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static org.awaitility.Awaitility.await;

import com.microsoft.playwright.Locator;
import io.relais.systemtests.api.Api;
import io.relais.systemtests.cluster.LoopbackCluster;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/// The dashboard of one node shows the whole cluster, and says what is wrong with it.
@ExtendWith(Chromium.class)
@Tag("slow")
class NodesPageTest {
  @Test
  void an_operator_watches_a_cluster_lose_its_majority(@TempDir Path data) {
    try (var cluster = new LoopbackCluster(data);
        // The page may ask for the chart of a node that has just stopped.
        Visitor visitor =
            Visitor.of(cluster.node("n1")).expecting(fault -> fault.contains("503"))) {
      Api api = Api.ready(cluster.node("n1"));
      cluster.node("n3").clients().open(MQTT_5).connect("boiler");
      Locator content = visitor.signedIn().page().locator("#content");
      Locator rows = content.locator("tbody tr");
      assertThat(content).containsText("Nodes ready: 3 of 3");
      visitor.turn("/clients");
      assertThat(content.locator("tr:has-text('boiler')")).containsText("n3");
      visitor.turn("/nodes");
      assertThat(rows).hasCount(3);
      assertThat(content.locator("tbody tr:has-text('leader')")).hasCount(1);

      cluster.node("n3").close();
      assertThat(rows.last()).containsText("gone");
      assertThat(content).containsText("No answer from n3");

      cluster.node("n2").close();
      await().atMost(Duration.ofSeconds(60)).until(() -> api.get("/health/ready").status() == 503);
      visitor.turn("/users");
      assertThat(content).containsText("Node n1 cannot reach a majority");
      assertThat(content).containsText("Start the nodes that are gone (n2, n3)");
    }
  }
}
