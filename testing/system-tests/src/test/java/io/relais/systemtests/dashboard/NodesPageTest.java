package io.relais.systemtests.dashboard;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Route;
import io.relais.systemtests.api.Api;
import io.relais.systemtests.cluster.LoopbackCluster;
import io.relais.testkit.ServerProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/// Checks that the dashboard of one node shows the whole cluster and reports the cluster's
/// problems.
@ExtendWith(Chromium.class)
@Tag("browser")
class NodesPageTest {
  @Test
  void an_administrator_changes_a_cluster_and_watches_it_lose_its_majority(@TempDir Path data)
      throws IOException {
    try (var cluster = new LoopbackCluster(data);
        // The page may request the chart of a node that has just stopped.
        Visitor visitor =
            Visitor.of(cluster.node("n1")).expecting(fault -> fault.contains("503"))) {
      Api api = Api.ready(cluster.node("n1"));
      cluster.node("n3").clients().open(MQTT_5).connect("boiler");
      Locator content = visitor.signedIn().page().locator("#content");
      Locator rows = content.locator("tbody tr");
      assertThat(content).containsText("Nodes ready: 3 of 3");
      visitor.switchTo("/clients");
      assertThat(content.locator("tr:has-text('boiler')")).containsText("n3");
      visitor.switchTo("/nodes");
      assertThat(rows).hasCount(3);
      assertThat(content.locator("tbody tr:has-text('leader')")).hasCount(1);
      assertThat(content).not().containsText("two-node cluster");
      assertFitsInEachLanguage(visitor);

      changeTheCluster(visitor, api);

      cluster.node("n3").close();
      assertThat(rows.last()).containsText("down");
      assertThat(content).containsText("Node n3 is unreachable");
      assertThat(content.locator("figure li.is-lost")).containsText("n3");
      assertThat(EveryPageTest.violations(visitor.page())).isEmpty();

      cluster.node("n2").close();
      await().atMost(Duration.ofSeconds(60)).until(() -> api.get("/health/ready").status() == 503);
      visitor.switchTo("/users");
      assertThat(content).containsText("Node n1 has no quorum");
      assertThat(content).containsText("Start the nodes that are down (n2, n3)");
    }
  }

  private static void assertFitsInEachLanguage(Visitor visitor) {
    visitor.page().setViewportSize(1_300, 900);
    for (String language : List.of("fr", "es", "en")) {
      Locator parts =
          visitor.selectLanguage(language).page().locator("html, figure, .table-wrap, th");
      String tooWide = "all => all.filter(one => one.scrollWidth > one.clientWidth).length";
      assertThat(parts.evaluateAll(tooWide)).as(language).isEqualTo(0);
    }
  }

  private static void changeTheCluster(Visitor visitor, Api api) {
    Locator content = visitor.switchTo("/nodes").page().locator("#content");
    Locator rows = content.locator("tbody tr");
    Locator second = content.locator("[role=group][aria-label=n2]");
    assertThat(content.getByText("heap in use")).hasCount(3);
    assertThat(content.getByText(Pattern.compile("B of .*B free"))).hasCount(3);

    second.getByText("Drain").click();
    visitor.dialog().locator("[type=submit]").click();
    assertThat(rows.nth(1)).containsText("draining");
    visitor.button("Resume").click();
    second.getByText("Make leader").click();
    assertThat(rows.nth(1)).containsText("leader");
    assertThat(content.locator("figure .is-leader")).containsText("n2");

    visitor.button("Rebalance").click();
    visitor.dialog().locator("[type=submit]").click();
    assertThat(content).containsText("The last rebalance completed");

    visitor.button("Add node").click();
    HistoryPagesTest.input(visitor, "Name").fill("n4");
    HistoryPagesTest.input(visitor, "Address").fill("127.0.0.1:" + ServerProcess.freePort());
    visitor.button("Add").click();
    assertThat(visitor.dialog()).containsText("n4: \"127.0.0.1:");
    visitor.button("Close").click();
    assertThat(content).containsText("Node n4 is unreachable");
    visitor.button("Remove n4").click();
    visitor.button("Remove").click();
    assertThat(rows).hasCount(3);

    // Fake the node list of a cluster in the middle of an upgrade, in which n2 does not respond
    // because of its restart and one node is a non-voting learner. UpgradeTest covers a real
    // upgrade.
    String upgraded =
        api.get("/api/v1/nodes")
            .body()
            .replace("Pending\":false", "Pending\":true")
            .replaceFirst("follower", "learner")
            .replaceFirst("\\{", "{\"missing\":[\"n2\"],");
    visitor
        .page()
        .route(
            "**/api/v1/nodes",
            route -> route.fulfill(new Route.FulfillOptions().setBody(upgraded)));
    visitor.button("Finalize upgrade").click();
    assertThat(content).containsText("Nodes ready: 3 of 3");
    assertThat(content).not().containsText("unreachable");
    assertThat(content).containsText("A two-node cluster cannot tolerate");
    visitor.dialog().locator("[type=submit]").click();
    await().until(() -> api.get("/api/v1/audit").body().contains("cluster/finalize"));
    visitor.page().unrouteAll();
  }
}
