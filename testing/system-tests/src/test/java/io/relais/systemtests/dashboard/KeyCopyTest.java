package io.relais.systemtests.dashboard;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static io.relais.systemtests.api.Api.json;
import static io.relais.systemtests.telemetry.Asking.soon;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.storage.Command;
import io.relais.systemtests.EmbeddedRelais;
import io.relais.systemtests.api.Api;
import io.relais.systemtests.home.StandIns;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Tests the alarm that asks for a copy of the encryption key after an upgrade.
@ExtendWith(Chromium.class)
@Tag("browser")
class KeyCopyTest {
  private static final String ALARM = "secret-key-not-copied";

  @RegisterExtension private final EmbeddedRelais relais = EmbeddedRelais.start();
  @AutoClose private final StandIns services = new StandIns();
  private final Api api = Api.ready(relais);

  @Test
  void an_administrator_confirms_the_copy_on_the_alarms_page() {
    // Recreate an installation from before 1.1.0, which keeps its key in the store.
    relais
        .administration()
        .submit(new Command.PutDocument("secrets", "key", false, "{\"place\":\"STORE\"}"))
        .join();
    api.put(
            "/api/v1/channels/phone",
            json(
                "{'type': 'ntfy', 'url': '%s', 'to': 'a', 'secret': 'token'}"
                    .formatted(services.url())))
        .is(204);
    soon(() -> assertThat(api.get("/api/v1/alarms").body()).contains(ALARM));

    try (Visitor visitor = Visitor.of(relais).signedIn().switchTo("/alarms")) {
      assertThat(visitor.page().getByText("Keep a copy of the encryption key")).isVisible();
      visitor.button("Confirm the copy").click();
      visitor.dialog().locator("button[type=submit]").click();

      assertThat(visitor.dialog()).isHidden();
      soon(() -> assertThat(api.get("/api/v1/alarms").body()).doesNotContain(ALARM));
    }
  }
}
