package io.relais.systemtests.dashboard;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;

import io.relais.systemtests.EmbeddedRelais;
import io.relais.systemtests.api.Api;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/// Tests restarting a node while its dashboard is open.
@ExtendWith(Chromium.class)
@Tag("browser")
class RestartTest {
  /// Checks that the code of all pages has been loaded. The code of the last page, Settings, is
  /// fetched last.
  private static final String ALL_CODE_IS_LOADED =
      "performance.getEntriesByType('resource').some(one => one.name.includes('/settings-'))";

  @TempDir private Path data;

  private EmbeddedRelais start(int port) {
    return EmbeddedRelais.start("store=disk", "data=" + data, "admin.bind=127.0.0.1:" + port);
  }

  @Test
  void a_restarting_node_is_shown_as_unreachable_and_comes_back_without_a_reload() {
    EmbeddedRelais first = start(0);
    InetSocketAddress at = first.api();
    try (Visitor visitor = Visitor.of(first).expecting(RestartTest::isCausedByRestart)) {
      try (first;
          Api api = Api.ready(first)) {
        visitor.signedIn();
        assertThat(visitor.page().locator(".live")).containsText("Live");
        visitor.page().evaluate("window.marked = 'before the restart'");
        visitor
            .page()
            .waitForCondition(
                () -> Boolean.TRUE.equals(visitor.page().evaluate(ALL_CODE_IS_LOADED)));
        api.get("/api/v1/nodes").is(200);
      }
      assertThat(visitor.page().locator(".live")).containsText("Stale");
      assertThat(visitor.page().locator("main .notice")).containsText("has been unreachable since");

      // Go to a page that has not been opened before.
      visitor.page().locator(".nav-item[href='/clients']").click();
      assertThat(visitor.heading("Clients")).isVisible();
      assertThat(visitor.page().locator("main .loading")).isVisible();
      assertThat(visitor.page().locator("main .notice")).hasCount(1);

      EmbeddedRelais second = start(at.getPort());

      try (second) {
        assertThat(visitor.page().locator(".live")).containsText("Live");
        assertThat(visitor.page().locator("main .notice")).hasCount(0);
        assertThat(visitor.page().locator("main .empty-title")).containsText("No clients yet");
        org.assertj.core.api.Assertions.assertThat(
                Objects.toString(visitor.page().evaluate("window.marked")))
            .isEqualTo("before the restart");
      }
    }
  }

  private static boolean isCausedByRestart(String fault) {
    return fault.contains("ERR_CONNECTION_REFUSED")
        || fault.contains("ERR_CONNECTION_RESET")
        || fault.contains("ERR_EMPTY_RESPONSE")
        || fault.contains("ERR_INCOMPLETE_CHUNKED_ENCODING")
        || fault.contains("ERR_SOCKET_NOT_CONNECTED");
  }
}
