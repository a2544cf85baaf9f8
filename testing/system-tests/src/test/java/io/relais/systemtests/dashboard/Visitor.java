package io.relais.systemtests.dashboard;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;

import com.microsoft.playwright.Browser;
import com.microsoft.playwright.BrowserContext;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.AriaRole;
import com.microsoft.playwright.options.ColorScheme;
import io.relais.systemtests.EmbeddedRelais;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/// A user of a node's dashboard, with a separate browser context. Records as faults everything that
/// a page must not do: send requests to another host, log errors to the console, or violate its
/// content security policy.
///
/// Owner: the test thread.
final class Visitor implements AutoCloseable {
  private final BrowserContext context;
  private final Page page;
  private final String base;
  private final List<String> faults = new ArrayList<>();
  private Predicate<String> expected = fault -> false;

  private Visitor(InetSocketAddress at, Browser.NewContextOptions options) {
    base = "http://127.0.0.1:" + at.getPort();
    context = Chromium.browser().newContext(options.setBaseURL(base));
    context.setDefaultTimeout(Chromium.TIMEOUT_MILLIS);
    page = context.newPage();
    page.onPageError(error -> faults.add("error in the page: " + error));
    page.onConsoleMessage(
        message -> {
          if (message.type().equals("error") || message.type().equals("warning")) {
            faults.add("console: " + message.text());
          }
        });
    page.onRequest(
        request -> {
          if (!request.url().startsWith(base + "/") && !request.url().startsWith("data:")) {
            faults.add("asked elsewhere: " + request.url());
          }
        });
  }

  /// Creates a visitor with a large window, the English language and the light theme.
  static Visitor of(EmbeddedRelais relais) {
    return of(relais.api(), "en-GB", ColorScheme.LIGHT, 1_440, 900);
  }

  static Visitor of(
      InetSocketAddress api, String locale, ColorScheme colours, int width, int height) {
    return new Visitor(
        api,
        new Browser.NewContextOptions()
            .setLocale(locale)
            .setColorScheme(colours)
            .setReducedMotion(com.microsoft.playwright.options.ReducedMotion.REDUCE)
            .setViewportSize(width, height));
  }

  /// Ignores the matching browser errors, because the test causes them on purpose, for example with
  /// a refused sign-in.
  Visitor expecting(Predicate<String> fault) {
    expected = expected.or(fault);
    return this;
  }

  Page page() {
    return page;
  }

  String base() {
    return base;
  }

  Visitor go(String path) {
    page.navigate(path);
    return this;
  }

  /// Switches to another page without reloading the dashboard, as the dashboard's own links do.
  Visitor switchTo(String path) {
    page.evaluate(
        """
        async to => {
          history.pushState(null, '', to);
          dispatchEvent(new PopStateEvent('popstate'));
          // What is there until then is the page before.
          await new Promise(drawn => requestAnimationFrame(() => requestAnimationFrame(drawn)));
        }
        """,
        path);
    return this;
  }

  /// Submits the sign-in form, whichever page it was shown for. This leads to the dashboard, or to
  /// the form for choosing a new password.
  Visitor signIn(String username, String password) {
    page.locator("input[autocomplete=username]").fill(username);
    page.locator("input[autocomplete=current-password]").fill(password);
    page.locator("button[type=submit]").click();
    return this;
  }

  /// Signs in as the initial administrator, whose password must already have been changed through
  /// the API.
  Visitor signedIn() {
    go("/").signIn("admin", io.relais.systemtests.api.Api.PASSWORD);
    assertThat(page.locator("#content")).isVisible();
    return this;
  }

  /// Selects a language, such as `fr`, in the top bar.
  Visitor selectLanguage(String language) {
    page.locator(".bar")
        .getByRole(
            AriaRole.BUTTON,
            new Locator.GetByRoleOptions().setName(Pattern.compile("Langu|Idioma")))
        .click();
    page.locator(".bar [lang=" + language + "]").click();
    assertThat(page.locator("html")).hasAttribute("lang", language);
    return this;
  }

  Locator button(String name) {
    return page.getByRole(
        AriaRole.BUTTON, new Page.GetByRoleOptions().setName(name).setExact(true));
  }

  Locator heading(String name) {
    return page.getByRole(
        AriaRole.HEADING, new Page.GetByRoleOptions().setName(name).setExact(true).setLevel(1));
  }

  /// Returns the open dialog.
  Locator dialog() {
    return page.getByRole(AriaRole.DIALOG);
  }

  List<String> faults() {
    return faults.stream().filter(expected.negate()).toList();
  }

  @Override
  public void close() {
    context.close();
    if (!faults().isEmpty()) {
      throw new AssertionError("the page did what it must not: " + faults());
    }
  }
}
