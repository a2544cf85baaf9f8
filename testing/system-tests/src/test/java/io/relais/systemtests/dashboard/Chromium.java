package io.relais.systemtests.dashboard;

import com.microsoft.playwright.Browser;
import com.microsoft.playwright.BrowserType;
import com.microsoft.playwright.Playwright;
import com.microsoft.playwright.assertions.PlaywrightAssertions;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;

/// A single headless Chromium, shared by all test classes that reference this extension in
/// `@ExtendWith`. The browser exits at the end of the test run.
///
/// Owner: the test thread. Playwright must be used from a single thread.
final class Chromium implements BeforeAllCallback {
  private static final List<Path> EXECUTABLES =
      List.of(
          // Prefer the headless shell. It has the same engine but no browser UI, which costs more
          // to run than most pages.
          Path.of("/usr/bin/chromium-headless-shell"),
          Path.of("/usr/bin/chromium"),
          Path.of("/usr/bin/chromium-browser"),
          Path.of("/usr/bin/google-chrome"));

  /// How long a test waits for a page to reach the expected state. The value allows for a busy
  /// machine with two processors.
  static final int TIMEOUT_MILLIS = 20_000;

  private static @Nullable Started started;

  private record Started(Playwright playwright, Browser browser) implements AutoCloseable {
    @Override
    public void close() {
      browser.close();
      playwright.close();
    }
  }

  @Override
  public void beforeAll(ExtensionContext context) {
    context
        .getRoot()
        .getStore(Namespace.create(Chromium.class))
        .computeIfAbsent(Chromium.class, key -> start(), AutoCloseable.class);
  }

  static Browser browser() {
    Started instance = started;
    if (instance == null) {
      throw new IllegalStateException("the test class lacks @ExtendWith(Chromium.class)");
    }
    return instance.browser();
  }

  private static AutoCloseable start() {
    Path chromium =
        EXECUTABLES.stream()
            .filter(Files::isExecutable)
            .findFirst()
            .orElseThrow(
                () ->
                    new AssertionError(
                        "there is no Chromium: " + EXECUTABLES + "; install chromium"));
    Playwright playwright =
        Playwright.create(
            new Playwright.CreateOptions().setEnv(Map.of("PLAYWRIGHT_SKIP_BROWSER_DOWNLOAD", "1")));
    Browser browser =
        playwright
            .chromium()
            .launch(
                new BrowserType.LaunchOptions()
                    .setExecutablePath(chromium)
                    .setArgs(
                        List.of(
                            "--disable-gpu",
                            "--disable-quic",
                            "--disable-background-networking",
                            "--disable-component-update",
                            "--disable-sync")));
    PlaywrightAssertions.setDefaultAssertionTimeout(TIMEOUT_MILLIS);
    var instance = new Started(playwright, browser);
    started = instance;
    return instance;
  }
}
