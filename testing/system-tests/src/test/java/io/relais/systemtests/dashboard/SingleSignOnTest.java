package io.relais.systemtests.dashboard;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;

import com.microsoft.playwright.options.AriaRole;
import io.relais.systemtests.EmbeddedRelais;
import io.relais.systemtests.clients.NodePackage;
import io.relais.testkit.ServerProcess;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Tests signing in with a browser through a real OpenID Connect provider.
@ExtendWith(Chromium.class)
@Tag("browser")
class SingleSignOnTest {
  private static final String SECRET = "a+secret/with:odd%signs=";
  private static final int PROVIDER_PORT = ServerProcess.freePort();
  private static final String ISSUER = "http://localhost:" + PROVIDER_PORT;
  private static final String BIND = "127.0.0.1:" + ServerProcess.freePort();
  private static ServerProcess provider;

  @RegisterExtension private final EmbeddedRelais relais = EmbeddedRelais.start(settings(SECRET));

  private static String[] settings(String secret) {
    return new String[] {
      "admin.bind=" + BIND,
      "admin.oidc.issuer=" + ISSUER,
      "admin.oidc.client-id=relais",
      "admin.oidc.client-secret=" + secret,
      "admin.oidc.dashboard-url=http://" + BIND,
      "admin.oidc.name=Example ID",
      "admin.oidc.administrators=admins",
      "admin.oidc.viewers=staff"
    };
  }

  @BeforeAll
  static void startProvider() {
    NodePackage node = NodePackage.install("oidc");
    provider =
        ServerProcess.start(
            "oidc-provider",
            List.of(
                node.interpreter().toString(),
                "provider.mjs",
                Integer.toString(PROVIDER_PORT),
                SECRET,
                "http://" + BIND + "/sso"),
            node.home(),
            "ready"::equals);
    provider.awaitReady();
  }

  @AfterAll
  static void stopProvider() {
    provider.close();
  }

  private Visitor atProvider(String from) {
    Visitor visitor =
        Visitor.of(relais)
            .expecting(
                fault -> fault.contains("http://localhost:") || fault.contains("status of 40"));
    visitor.go(from).button("Sign in with Example ID").click();
    assertThat(visitor.page().locator("[name=login]")).isVisible();
    return visitor;
  }

  private static void logIn(Visitor visitor, String login) {
    visitor.page().locator("[name=login]").fill(login);
    visitor.page().locator("[name=password]").fill("any");
    visitor.button("Sign-in").click();
    visitor.button("Continue").click();
  }

  @Test
  void a_person_arrives_at_the_page_that_they_wanted_with_the_role_of_their_group() {
    try (Visitor visitor = atProvider("/clients?filter=boiler")) {
      logIn(visitor, "ann+staff");

      assertThat(visitor.heading("Clients")).isVisible();
      assertThat(visitor.page()).hasURL(visitor.base() + "/clients?filter=boiler");
      assertThat(visitor.go("/settings").page().locator("#content"))
          .containsText(Pattern.compile("ann \\(SSO\\).*viewer", Pattern.CASE_INSENSITIVE));
    }
  }

  @Test
  void sign_in_can_begin_at_another_address_of_the_dashboard() {
    try (Visitor visitor = atProvider("http://localhost:" + relais.api().getPort())) {
      logIn(visitor, "bob+admins");

      assertThat(visitor.heading("Overview")).isVisible();
    }
  }

  @Test
  void a_failed_sign_in_shows_the_reason() {
    try (Visitor visitor = atProvider("/")) {
      var alert = visitor.page().getByRole(AriaRole.ALERT);
      visitor.page().getByText("[ Cancel ]").click();
      assertThat(alert).containsText("The identity provider refused the sign-in");
      assertThat(alert).containsText("must be assigned to the client");

      visitor.go("/sso");
      assertThat(visitor.page().locator("[name=login]")).isVisible();
      visitor.go("/sso?code=planted&state=other");
      assertThat(alert).containsText("started in another tab");

      logIn(visitor.go("/sso"), "eve+sales");
      assertThat(alert)
          .containsText("eve has no role, because admin.oidc lists none of the groups sales");

      visitor.button("Use another account").click();
      assertThat(visitor.page().locator("[name=login]")).isVisible();

      relais.restart(settings("wrong"));
      visitor.go("/sso");
      assertThat(alert)
          .containsText("invalid_client; check admin.oidc.client-id and client-secret");
    }
  }
}
