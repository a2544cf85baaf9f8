package io.relais.systemtests.dashboard;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Route;
import io.relais.systemtests.EmbeddedRelais;
import io.relais.systemtests.api.Api;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Checks that the dashboard does not present old data as live when its polling requests are slow
/// or fail. The stream of live metrics keeps working in these tests. [RestartTest] covers a node
/// that restarts.
@ExtendWith(Chromium.class)
@Tag("browser")
class StaleDataTest {
  private static final String FREEZER = "/devices/named/homie:freezer";
  private static final List<String> POLLING_PAGES =
      List.of(
          "/",
          "/devices",
          FREEZER,
          "/history",
          "/nodes",
          "/clients",
          "/subscriptions",
          "/topic-metrics",
          "/retained",
          "/delayed",
          "/queues",
          "/rules",
          "/sinks",
          "/sources",
          "/bridges",
          "/webhooks",
          "/users",
          "/authentication",
          "/authorization",
          "/bans",
          "/traces",
          "/slow-subscribers",
          "/drops",
          "/listeners",
          "/configuration",
          "/plugins",
          "/accounts",
          "/keys",
          "/audit");

  @RegisterExtension private final EmbeddedRelais relais = EmbeddedRelais.start();
  private final Api api = Api.ready(relais);

  @Test
  void a_slow_response_is_awaited_and_the_old_value_is_marked_as_stale_meanwhile() {
    announceFreezer();
    try (Visitor visitor = Visitor.of(relais).signedIn().switchTo(FREEZER)) {
      Page page = visitor.page();
      assertThat(page.locator("main")).containsText("-17");
      List<Route> delayed = new ArrayList<>();
      Predicate<String> freezerRequest = url -> url.endsWith("/discovery/devices/homie%3Afreezer");
      page.route(freezerRequest, delayed::add);

      HistoryPagesTest.publish(api, "homie/freezer/inside/temperature", "12.5");

      assertThat(page.locator(".live")).containsText("Stale");
      assertThat(page.locator(".stale-notice")).containsText("responding slowly");
      assertThat(delayed).as("requests in more than one polling interval").hasSize(1);

      delayed.getFirst().resume();
      assertThat(page.locator("main")).containsText("12.5");

      page.waitForCondition(() -> delayed.size() == 2);
      delayed.getLast().resume();
      page.unroute(freezerRequest);
      assertThat(page.locator(".live")).containsText("Live");
    }
  }

  @Test
  void every_polling_page_is_stale_while_its_requests_fail_and_recovers_without_a_reload() {
    announceFreezer();
    try (Visitor visitor =
        Visitor.of(relais).expecting(fault -> fault.contains("status of 500")).signedIn()) {
      Page page = visitor.page();
      Locator state = page.locator(".live");
      Predicate<String> pageRequests = StaleDataTest::isPageRequest;
      for (String path : POLLING_PAGES) {
        visitor.switchTo(path);
        assertThat(page.locator("main h1")).isVisible();
        assertThat(page.locator("main .loading")).hasCount(0);

        page.route(pageRequests, route -> route.fulfill(new Route.FulfillOptions().setStatus(500)));
        pollUntil(page, state, "Stale");

        page.unroute(pageRequests);
        pollUntil(page, state, "Live");
      }
    }
  }

  /// Whether the URL is an API request made by the page rather than by the top bar.
  private static boolean isPageRequest(String url) {
    return url.contains("/api/v1/")
        && !url.endsWith("/metrics/live")
        && !url.endsWith("/alarms?limit=100");
  }

  /// Triggers polls until `state` contains `text`. A page polls immediately when its tab becomes
  /// visible, so the test need not wait for the polling interval.
  private static void pollUntil(Page page, Locator state, String text) {
    page.waitForCondition(
        () -> {
          page.evaluate("document.dispatchEvent(new Event('visibilitychange'))");
          return requireNonNull(state.textContent()).contains(text);
        });
  }

  private void announceFreezer() {
    HistoryPagesTest.publish(api, "homie/freezer/$homie", "4.0");
    HistoryPagesTest.publish(api, "homie/freezer/$state", "ready");
    HistoryPagesTest.publish(api, "homie/freezer/$nodes", "inside");
    HistoryPagesTest.publish(api, "homie/freezer/inside/$properties", "temperature");
    HistoryPagesTest.publish(api, "homie/freezer/inside/temperature", "-17");
    await().until(() -> api.get("/api/v1/discovery/devices/homie:freezer").body().contains("-17"));
  }
}
