package io.relais.systemtests.dashboard;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;

import io.relais.systemtests.EmbeddedRelais;
import io.relais.systemtests.api.Api;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Tests the first sign-in to a new node, sessions, and signing out.
@ExtendWith(Chromium.class)
@Tag("browser")
class SignInTest {
  @RegisterExtension private final EmbeddedRelais relais = EmbeddedRelais.start();

  @Test
  void the_first_sign_in_requires_choosing_a_new_password() {
    try (Visitor visitor = Visitor.of(relais).expecting(fault -> fault.contains("status of 401"))) {
      visitor.go("/").signIn("admin", "public");
      assertThat(visitor.heading("Choose a password")).isVisible();

      visitor.page().getByLabel("New password", exact()).fill("correct horse");
      visitor.page().getByLabel("Repeat the new password").fill("correct horse");
      visitor.button("Change password").click();

      assertThat(visitor.heading("Overview")).isVisible();
      assertThat(visitor.page().locator(".live")).containsText("Live");
    }
    try (Visitor again = Visitor.of(relais).expecting(fault -> fault.contains("status of 401"))) {
      again.go("/").signIn("admin", "public");
      assertThat(again.page().getByRole(com.microsoft.playwright.options.AriaRole.ALERT))
          .containsText("Wrong user name or password");

      again.signIn("admin", "correct horse");

      assertThat(again.heading("Overview")).isVisible();
    }
  }

  @Test
  void a_rejected_password_shows_an_error_at_its_field() {
    try (Visitor visitor = Visitor.of(relais).expecting(fault -> fault.contains("status of 400"))) {
      visitor.go("/").signIn("admin", "public");
      visitor.page().getByLabel("New password", exact()).fill("short");
      visitor.page().getByLabel("Repeat the new password").fill("short");

      visitor.button("Change password").click();

      assertThat(visitor.page().getByLabel("New password", exact()))
          .hasAttribute("aria-invalid", "true");
      assertThat(visitor.page().locator(".field-error")).containsText("8");
    }
  }

  @Test
  void an_expired_session_leads_to_the_sign_in_and_back_to_the_same_page() {
    try (Api api = Api.ready(relais);
        Visitor visitor = Visitor.of(relais).expecting(fault -> fault.contains("status of 401"))) {
      visitor.signedIn().go("/clients?filter=boiler");
      assertThat(visitor.heading("Clients")).isVisible();
      String token =
          (String)
              visitor.page().evaluate("JSON.parse(sessionStorage.getItem('relais.session')).token");

      api.as(token).delete("/api/v1/session").is(204);

      assertThat(visitor.page().getByText("Your session has expired")).isVisible();
      visitor.signIn("admin", Api.PASSWORD);
      assertThat(visitor.heading("Clients")).isVisible();
      assertThat(visitor.page()).hasURL(Pattern.compile("/clients\\?filter=boiler$"));
    }
  }

  @Test
  void signing_out_applies_to_every_tab() {
    try (Api api = Api.ready(relais);
        Visitor visitor = Visitor.of(relais).expecting(fault -> fault.contains("status of 401"))) {
      visitor.signedIn();
      var second = visitor.page().context().newPage();
      second.navigate("/listeners");
      // signed in automatically, with the session from the other tab
      assertThat(second.locator("#content")).isVisible();

      visitor.button("Account").click();
      visitor.button("Sign out").click();

      assertThat(visitor.heading("Sign in")).isVisible();
      assertThat(second.locator("button[type=submit]")).isVisible();
      api.get("/api/v1/nodes").is(200); // other sessions are not affected
    }
  }

  @Test
  void only_a_user_who_chose_to_stay_signed_in_is_remembered_and_only_until_signing_out() {
    try (Api _ = Api.ready(relais);
        Visitor visitor = Visitor.of(relais).expecting(fault -> fault.contains("status of 401"))) {
      reopenBrowser(visitor.signedIn());
      visitor.page().getByLabel("Stay signed in").check();
      visitor.signIn("admin", Api.PASSWORD);
      assertThat(visitor.heading("Overview")).isVisible();

      reopenBrowser(visitor);

      assertThat(visitor.heading("Overview")).isVisible();
      org.assertj.core.api.Assertions.assertThat(visitor.page().context().cookies()).isEmpty();
      visitor.button("Account").click();
      visitor.button("Sign out").click();
      assertThat(visitor.heading("Sign in")).isVisible();
      org.assertj.core.api.Assertions.assertThat(visitor.page().context().storageState())
          .doesNotContain("token");
    }
  }

  /// Simulates closing and reopening the browser, which clears the session storage but keeps the
  /// local storage.
  private static void reopenBrowser(Visitor visitor) {
    visitor.page().evaluate("sessionStorage.clear()");
    visitor.page().reload();
  }

  private static com.microsoft.playwright.Page.GetByLabelOptions exact() {
    return new com.microsoft.playwright.Page.GetByLabelOptions().setExact(true);
  }
}
