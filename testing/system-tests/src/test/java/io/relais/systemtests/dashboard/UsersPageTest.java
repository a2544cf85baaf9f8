package io.relais.systemtests.dashboard;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.options.FilePayload;
import io.relais.broker.access.Passwords;
import io.relais.systemtests.EmbeddedRelais;
import io.relais.systemtests.api.Api;
import java.nio.charset.Charset;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;

@ExtendWith(Chromium.class)
@Tag("browser")
class UsersPageTest {
  @RegisterExtension private final EmbeddedRelais relais = EmbeddedRelais.start();
  private final Api api = Api.ready(relais);

  @Test
  void the_page_shows_how_long_a_fleet_with_slow_hashes_needs_to_reconnect() {
    String hash = Passwords.hash("a password");
    api.post(
            "/api/v1/users/import?format=mosquitto",
            IntStream.range(0, 600)
                .mapToObj(number -> "pump-" + number + ":" + hash + "\n")
                .collect(Collectors.joining()))
        .is(200);

    try (Visitor visitor = Visitor.of(relais).signedIn()) {
      visitor.switchTo("/users");

      assertThat(visitor.page().locator("main"))
          .containsText("to verify all passwords, because 600 users have a slow password hash");
    }
  }

  @Test
  void a_file_in_a_code_page_is_imported_once_its_encoding_is_chosen() {
    byte[] file = "username,password\nKuchyň,a long password".getBytes(Charset.forName("cp1250"));

    try (Visitor visitor =
        Visitor.of(relais).signedIn().expecting(fault -> fault.contains("400"))) {
      visitor.switchTo("/users").button("Import…").click();
      Locator input = visitor.dialog().getByLabel("File");
      input.setInputFiles(new FilePayload("class.csv", "text/csv", file));
      assertThat(visitor.dialog()).containsText("not UTF-8 text in line 2");
      input.dispatchEvent("cancel", Map.of("bubbles", true));
      visitor.dialog().getByLabel("Encoding").selectOption("windows-1250");
      visitor.button("Import 1 user").click();

      assertThat(visitor.dialog()).hasCount(0);
      assertThat(visitor.page().locator("main")).containsText("Kuchyň");
    }
  }
}
