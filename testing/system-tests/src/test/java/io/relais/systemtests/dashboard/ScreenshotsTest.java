package io.relais.systemtests.dashboard;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.ColorScheme;
import io.relais.systemtests.EmbeddedRelais;
import io.relais.systemtests.api.Api;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Takes screenshots of the dashboard while a simulated factory ([Plant]) is running. CI takes the
/// screenshots used in the documentation, to check that this still works. To save them in a folder
/// relative to the repository root, run:
///
///     ./relais test ScreenshotsTest -Drelais.screenshots=docs/images
///
/// Add `-Drelais.screenshots.all=true` to capture every page in both themes, three languages and
/// two widths.
@ExtendWith(Chromium.class)
@Tag("browser")
class ScreenshotsTest {
  private static final Path ROOT = Path.of("../..");
  private static final Path FOLDER =
      ROOT.resolve(
          System.getProperty("relais.screenshots", "testing/system-tests/target/screenshots"));
  private static final boolean ARE_KEPT = System.getProperty("relais.screenshots") != null;
  private static final boolean ALL = Boolean.getBoolean("relais.screenshots.all");

  /// The screenshots used in the documentation, as a map from name to page.
  private static final Map<String, String> SHOWN =
      Map.of(
          "topics",
          "/topics?topic=plant%2Flyon%2Fpress%2Fstate",
          "history",
          "/history?measurement=plant&field=temperature&tag=machine:boiler&measurement=plant&field=power&tag=machine:boiler&from=-1d",
          "explain",
          "/explain?topic=plant%2Flyon%2Fboiler%2Fstate",
          "client",
          "/clients/scada?tab=timeline",
          "board",
          "/boards/Home",
          "learn",
          "/learn?tab=will");

  @RegisterExtension private final EmbeddedRelais relais = EmbeddedRelais.start();
  private final Api api = Api.ready(relais);

  @Test
  @Tag("release")
  void screenshots_of_the_pages_can_be_taken() throws IOException {
    Plant.recordDay(api);
    relais.closing(new Plant(relais.tcp()));
    Plant.settings()
        .forEach(
            (endpoint, body) ->
                api.post(endpoint, body).is(endpoint.endsWith("publish") ? 200 : 201));
    Files.createDirectories(FOLDER);
    // Wait for enough messages so that the charts show a line.
    Awaitility.await()
        .atMost(Duration.ofSeconds(60))
        .until(
            () ->
                api.get("/api/v1/metrics").get("counters").get("messagesReceived").asLong() > 600);

    try (Visitor visitor = Visitor.of(relais).signedIn()) {
      // The `learn` page comes last, so that the clients of its lesson do not appear in the other
      // screenshots.
      for (String name : List.of("topics", "history", "explain", "client", "learn")) {
        // Tall enough to show the chart below the payload.
        visitor.page().setViewportSize(1_440, name.equals("topics") ? 1_240 : 1_040);
        take(
            visitor,
            requireNonNull(SHOWN.get(name)),
            name.equals("topics") ? 12 : 2,
            FOLDER.resolve(name + ".png"));
      }
      createBoardOfSampleHome(visitor);
      visitor.page().setViewportSize(1_366, 640);
      // Long enough for the sparklines to have a shape.
      take(visitor, requireNonNull(SHOWN.get("board")), 150, FOLDER.resolve("board.png"));
    }
    if (ALL) {
      for (ColorScheme colours : List.of(ColorScheme.LIGHT, ColorScheme.DARK)) {
        for (String locale : List.of("en-GB", "fr-FR", "es-ES")) {
          for (int width : new int[] {1_440, 390}) {
            takeAllPages(locale, colours, width);
          }
        }
      }
    }

    for (String name : SHOWN.keySet()) {
      assertThat(FOLDER.resolve(name + ".png")).exists();
      assertThat(Files.size(FOLDER.resolve(name + ".png"))).isBetween(20_000L, 1_000_000L);
    }
  }

  private void createBoardOfSampleHome(Visitor visitor) {
    visitor.switchTo("/devices").button("Start the sample home").click();
    assertThat(visitor.page().locator(".home-device")).hasCount(8);
    visitor.button("Record all devices").click();
    assertThat(visitor.dialog().locator("textarea")).hasValue("sample/#");
    visitor.button("Save").click();
    assertThat(visitor.dialog()).hasCount(0);
    visitor.button("Create board").click();
    visitor.dialog().locator("button[type=submit]").click();
    assertThat(visitor.page().locator("[data-tile]")).hasCount(8);
  }

  private void takeAllPages(String locale, ColorScheme colours, int width) {
    try (Visitor visitor =
        Visitor.of(relais.api(), locale, colours, width, width < 500 ? 844 : 900).signedIn()) {
      for (String page : EveryPageTest.PAGES) {
        // use a client ID that exists in the simulated factory
        String path = page.replace("boiler-1", "scada");
        String name =
            "%s-%s-%s-%d.png"
                .formatted(
                    path.replaceAll("[^a-z0-9]+", "_"),
                    colours.name().toLowerCase(java.util.Locale.ROOT),
                    locale.substring(0, 2),
                    width);
        take(visitor, path, 1, FOLDER.resolve(name));
      }
    }
  }

  /// @param liveSeconds how long the page shows live values before the screenshot is taken; applies
  ///   only if the screenshots are kept
  private static void take(Visitor visitor, String path, int liveSeconds, Path to) {
    visitor.switchTo(path);
    EveryPageTest.settle(visitor.page());
    assertThat(visitor.page().locator(".live .dot")).hasClass("dot dot-good");
    if (path.equals(SHOWN.get("learn"))) {
      FirstStepsTest.press(
          visitor,
          "Let the phone watch the sensor",
          "Connect the sensor with a will",
          "Pull the plug");
      FirstStepsTest.shows(visitor, "phone", "online", "offline");
    }
    if (ARE_KEPT) {
      visitor.page().waitForTimeout(1_000 * liveSeconds);
    }
    if (path.equals(SHOWN.get("history"))) {
      visitor.page().locator(".u-over").first().hover();
    }
    visitor.page().screenshot(new Page.ScreenshotOptions().setPath(to));
  }
}
