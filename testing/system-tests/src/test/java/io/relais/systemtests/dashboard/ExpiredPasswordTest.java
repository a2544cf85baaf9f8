package io.relais.systemtests.dashboard;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.microsoft.playwright.options.ColorScheme;
import io.relais.systemtests.api.Api;
import io.relais.testkit.RelaisProcess;
import io.relais.testkit.ServerProcess;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.Map;
import org.assertj.core.api.Assertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/// Tests that the default password expires after one hour. The test advances the clocks of the
/// Relais process.
@ExtendWith(Chromium.class)
@Tag("browser")
class ExpiredPasswordTest {
  @Test
  void the_page_and_the_api_report_the_expired_password_and_how_to_reset_it(@TempDir Path folder)
      throws IOException {
    Path clock = Files.writeString(folder.resolve("clock"), "+0");
    var at = new InetSocketAddress(InetAddress.getLoopbackAddress(), ServerProcess.freePort());
    // The dynamic loader expands $LIB.
    Map<String, String> faked =
        Map.of(
            "LD_PRELOAD",
            "/usr/$LIB/faketime/libfaketimeMT.so.1",
            "FAKETIME_TIMESTAMP_FILE",
            clock.toString(),
            "FAKETIME_CACHE_DURATION",
            "1",
            "FAKETIME_DONT_FAKE_MONOTONIC",
            "0",
            "FAKETIME_FORCE_MONOTONIC_FIX",
            "0",
            "NO_FAKE_STAT",
            "1");
    try (var relais = RelaisProcess.start(faked, "admin.bind=127.0.0.1:" + at.getPort());
        Api api = Api.at(at, null);
        Visitor visitor =
            Visitor.of(at, "en-GB", ColorScheme.LIGHT, 800, 900)
                .expecting(fault -> fault.contains("status of 401"))) {
      var form = visitor.go("/").page().locator("form");
      assertThat(form).containsText("This is a new node");

      Files.move(
          Files.writeString(folder.resolve("later"), "+61m"),
          clock,
          StandardCopyOption.ATOMIC_MOVE);
      // Retry, because the clock jump makes the server close open connections.
      await()
          .atMost(Duration.ofMinutes(1))
          .untilAsserted(
              () ->
                  Assertions.assertThat(
                          api.post("/api/v1/session", Api.signIn("admin", "public"))
                              .is(401)
                              .text("detail"))
                      .contains("has expired", "relais store reset-password"));
      visitor.signIn("admin", "public");

      assertThat(form).containsText("The default password has expired");
      assertThat(form).containsText("relais store reset-password");
      assertThat(form).not().containsText("Wrong");
      relais.process().kill();
    }
  }
}
