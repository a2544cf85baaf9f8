package io.relais.benchmarks;

import static java.util.Objects.requireNonNull;

import com.google.gson.JsonObject;
import com.microsoft.playwright.Browser;
import com.microsoft.playwright.BrowserContext;
import com.microsoft.playwright.CDPSession;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.WaitForSelectorState;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// A browser tab that shows the dashboard in a fresh profile. Its cache is empty, and no user is
/// signed in unless a session is passed in. The tab counts the bytes that it fetches, and detects
/// when an element is drawn.
///
/// Owner: the main thread, because Playwright requires a single thread. Browser events arrive only
/// while that thread waits in this class. Limits: a page must settle within [#TIMEOUT].
final class Tab implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final Duration QUIET_PERIOD = Duration.ofMillis(500);

  private static final String WATCH =
      """
      window.seen = { paint: null, longest: 0, long: 0 };
      new PerformanceObserver((list) => {
        for (const one of list.getEntries()) {
          const of = one.element;
          seen.paint = {
            at: one.startTime,
            of: of ? of.tagName.toLowerCase() + (of.className ? '.' + of.className : '') : '',
          };
        }
      }).observe({ type: 'largest-contentful-paint', buffered: true });
      new PerformanceObserver((list) => {
        for (const one of list.getEntries()) {
          seen.long++;
          seen.longest = Math.max(seen.longest, one.duration);
        }
      }).observe({ type: 'longtask', buffered: true });
      // Until something is there and the frame that shows it has been made.
      window.drawn = async (isThere) => {
        const begun = performance.now();
        const frame = () => new Promise(requestAnimationFrame);
        for (let there; !(there = isThere()); await frame()) {
          if (performance.now() - begun > 60000) {
            throw new Error('not drawn after 60 s: ' + isThere);
          }
        }
        await frame();
        await frame();
        return performance.now() - begun;
      };
      """;

  private static final String NAVIGATE =
      """
      history.pushState(null, '', to);
      dispatchEvent(new PopStateEvent('popstate'));
      """;

  /// CPU and network throttling, to simulate a phone on a mediocre connection.
  record Slowed(double processor, double megabits, int latencyMillis) {}

  /// The amount of fetched data. The sizes are compressed sizes and include the response headers.
  record Fetched(long fileBytes, long apiBytes, int requests) {
    Fetched since(Fetched before) {
      return new Fetched(
          fileBytes - before.fileBytes, apiBytes - before.apiBytes, requests - before.requests);
    }
  }

  /// @param of a description of the painted element
  record Paint(double millis, String of) {}

  /// The tasks that blocked a page for more than 50 ms.
  record LongTasks(int count, double longestMillis) {}

  /// @param heapBytes the size of the live heap after a garbage collection
  /// @param busySeconds the CPU time that the page's thread has used since the page was loaded
  record Held(long heapBytes, int nodes, int listeners, double busySeconds) {}

  private final BrowserContext context;
  private final Page page;
  private final CDPSession tools;
  private final Map<String, String> inFlight = new HashMap<>(); // paths by request ID
  private final Set<String> streams = new HashSet<>();
  private long quietSince = System.nanoTime();
  private long fileBytes;
  private long apiBytes;
  private long streamBytes;
  private int requests;

  private Tab(Browser browser, String base, @Nullable String session, @Nullable Slowed slowed) {
    context =
        browser.newContext(
            new Browser.NewContextOptions()
                .setBaseURL(base)
                .setLocale("en-GB")
                .setViewportSize(1_440, 900));
    context.setDefaultTimeout((double) TIMEOUT.toMillis());
    context.addInitScript(WATCH);
    if (session != null) {
      context.addInitScript(
          "sessionStorage.setItem('relais.session', " + ResultFile.quoted(session) + ");");
    }
    page = context.newPage();
    tools = context.newCDPSession(page);
    tools.on("Network.requestWillBeSent", this::onRequest);
    tools.on("Network.responseReceived", this::onResponse);
    tools.on("Network.dataReceived", this::onBytes);
    tools.on("Network.loadingFinished", this::onFinished);
    tools.on("Network.loadingFailed", this::onFailed);
    tools.send("Network.enable");
    JsonObject clock = new JsonObject();
    clock.addProperty("timeDomain", "threadTicks"); // count the thread's CPU time, not elapsed time
    tools.send("Performance.enable", clock);
    if (slowed != null) {
      JsonObject processor = new JsonObject();
      processor.addProperty("rate", slowed.processor());
      tools.send("Emulation.setCPUThrottlingRate", processor);
      JsonObject line = new JsonObject();
      line.addProperty("offline", false);
      line.addProperty("latency", slowed.latencyMillis());
      line.addProperty("downloadThroughput", slowed.megabits() * 1e6 / 8);
      line.addProperty("uploadThroughput", slowed.megabits() * 1e6 / 8);
      tools.send("Network.emulateNetworkConditions", line);
    }
  }

  /// @param session the dashboard's stored session as returned by [#session], or null to start
  ///   signed out
  static Tab of(Browser browser, String base, @Nullable String session, @Nullable Slowed slowed) {
    return new Tab(browser, base, session, slowed);
  }

  // ---- user actions

  Tab load(String path) throws IOException {
    page.navigate(path);
    settle();
    return this;
  }

  Tab reload() throws IOException {
    page.reload();
    settle();
    return this;
  }

  /// @return milliseconds from the click on the submit button until the element that matches
  ///   `selector` is drawn
  double signIn(String username, String password, String selector) {
    page.locator("input[autocomplete=username]").fill(username);
    page.locator("input[autocomplete=current-password]").fill(password);
    return millis(
        """
        async (selector) => {
          document.querySelector('button[type=submit]').click();
          return drawn(() => document.querySelector(selector));
        }
        """,
        selector);
  }

  /// Returns the value that the dashboard stores for the session that was started in this tab.
  String session() {
    return String.valueOf(page.evaluate("sessionStorage.getItem('relais.session')"));
  }

  /// Navigates to another page without reloading the dashboard, as a click on a dashboard link
  /// does.
  ///
  /// @return milliseconds until the element that matches `selector` is drawn
  double navigate(String path, String selector) {
    return millis(
        "async ([to, selector]) => { "
            + NAVIGATE
            + " return drawn(() => document.querySelector(selector)); }",
        List.of(path, selector));
  }

  /// Navigates to another page without reloading the dashboard, and waits until the page's requests
  /// are complete.
  void navigate(String path) throws IOException {
    page.evaluate("async (to) => { " + NAVIGATE + " await drawn(() => true); }", path);
    settle();
  }

  /// Returns the paths of the links in the navigation menu.
  List<String> navigation() {
    return page.locator("nav a.nav-item").all().stream()
        .map(link -> String.valueOf(link.getAttribute("href")))
        .toList();
  }

  Locator find(String selector) {
    return page.locator(selector);
  }

  /// Waits until there has been no request or response for a while, ignoring event streams, and no
  /// loading indicator is shown.
  void settle() throws IOException {
    long startNanos = System.nanoTime();
    quietSince = startNanos;
    while (!inFlight.isEmpty()
        || System.nanoTime() - quietSince < QUIET_PERIOD.toNanos()
        || page.locator(".loading").count() > 0) {
      if (System.nanoTime() - startNanos > TIMEOUT.toNanos()) {
        throw new IOException(
            "%s did not come to rest in %d s; under way: %s"
                .formatted(page.url(), TIMEOUT.toSeconds(), inFlight.values()));
      }
      page.waitForTimeout(20);
    }
  }

  /// Lets the page run for the given time.
  void watch(Duration time) {
    page.waitForTimeout((double) time.toMillis());
  }

  void await(String selector) {
    page.locator(selector)
        .first()
        .waitFor(new Locator.WaitForOptions().setState(WaitForSelectorState.VISIBLE));
  }

  /// @param script a JavaScript function that returns a number
  double millis(String script, Object argument) {
    return number(page.evaluate(script, argument));
  }

  /// @param script a JavaScript function that returns an array of numbers
  List<Double> all(String script, Object argument) {
    return ((List<?>) requireNonNull(page.evaluate(script, argument)))
        .stream().map(Tab::number).toList();
  }

  // ---- measurements

  Fetched fetched() {
    return new Fetched(fileBytes, apiBytes, requests);
  }

  /// Returns the bytes received on open event streams, without headers.
  long streamBytes() {
    return streamBytes;
  }

  /// Returns the largest contentful paint of the last page load, up to now or to the first key
  /// press.
  Paint largestPaint() throws IOException {
    if (!(page.evaluate("seen.paint") instanceof Map<?, ?> paint)) {
      throw new IOException(page.url() + " has painted nothing that counts");
    }
    return new Paint(number(paint.get("at")), String.valueOf(paint.get("of")));
  }

  /// Returns the tasks that have blocked the page for more than 50 ms since the previous call.
  LongTasks longTasks() {
    List<Double> found =
        all(
            "() => { const { long, longest } = seen; seen.long = seen.longest = 0; return [long, longest]; }",
            0);
    return new LongTasks(found.get(0).intValue(), found.get(1));
  }

  /// Returns the page's memory use after a garbage collection. The collection blocks the page, but
  /// it is not counted as a long task.
  Held held() {
    tools.send("HeapProfiler.collectGarbage");
    long heap = tools.send("Runtime.getHeapUsage").get("usedSize").getAsLong();
    Map<String, Double> figures = figures();
    page.evaluate("drawn(() => true)");
    longTasks();
    return new Held(
        heap,
        (int) figure(figures, "Nodes"),
        (int) figure(figures, "JSEventListeners"),
        figure(figures, "TaskDuration"));
  }

  /// Returns the CPU time that the page's thread has used since the page was loaded.
  double busySeconds() {
    return figure(figures(), "TaskDuration");
  }

  private Map<String, Double> figures() {
    Map<String, Double> figures = new HashMap<>();
    for (var metric : tools.send("Performance.getMetrics").getAsJsonArray("metrics")) {
      JsonObject figure = metric.getAsJsonObject();
      figures.put(figure.get("name").getAsString(), figure.get("value").getAsDouble());
    }
    return figures;
  }

  private static double figure(Map<String, Double> figures, String name) {
    Double value = figures.get(name);
    if (value == null) {
      throw new IllegalStateException("the browser gives no figure " + name + ": " + figures);
    }
    return value;
  }

  private static double number(@Nullable Object value) {
    if (value instanceof Number number) {
      return number.doubleValue();
    }
    throw new IllegalStateException("the page gave " + value + " and no number");
  }

  // ---- browser events

  private void onRequest(JsonObject event) {
    String url = event.getAsJsonObject("request").get("url").getAsString();
    if (url.startsWith("http")) {
      inFlight.put(id(event), url.replaceFirst("^https?://[^/]*", ""));
      quietSince = System.nanoTime();
    }
  }

  private void onResponse(JsonObject event) {
    JsonObject response = event.getAsJsonObject("response");
    if (response.get("mimeType").getAsString().equals("text/event-stream")) {
      inFlight.remove(id(event));
      streams.add(id(event));
      requests++;
      apiBytes += response.get("encodedDataLength").getAsLong();
    }
  }

  private void onBytes(JsonObject event) {
    if (streams.contains(id(event))) {
      streamBytes += event.get("dataLength").getAsLong();
    }
  }

  private void onFinished(JsonObject event) {
    String path = inFlight.remove(id(event));
    long bytes = event.get("encodedDataLength").getAsLong();
    if (path != null && bytes > 0) { // a cached response transfers no bytes
      requests++;
      if (path.startsWith("/api/")) {
        apiBytes += bytes;
      } else {
        fileBytes += bytes;
      }
      quietSince = System.nanoTime();
    }
  }

  private void onFailed(JsonObject event) {
    inFlight.remove(id(event));
    streams.remove(id(event));
  }

  private static String id(JsonObject event) {
    return event.get("requestId").getAsString();
  }

  @Override
  public void close() {
    context.close();
  }
}
