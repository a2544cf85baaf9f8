package io.relais.systemtests.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.relais.systemtests.EmbeddedRelais;
import io.relais.systemtests.WarmProgram;
import io.relais.systemtests.api.Api;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests the error messages for a certificate with an empty Ed25519 key, which makes the JDK throw
/// an unchecked exception.
class DamagedCertificateTest {
  private final Path folder;
  private final Path file;

  DamagedCertificateTest(@TempDir Path folder) throws IOException {
    this.folder = folder;
    file =
        Files.writeString(
            folder.resolve("ca.crt"),
            """
            -----BEGIN CERTIFICATE-----
            MF8wUgIBATAFBgMrZXAwDDEKMAgGA1UEAwwBYTAeFw0yNjAxMDEwMDAwMDBaFw0y
            NjAxMDEwMDAwMDBaMAwxCjAIBgNVBAMMAWEwCjAFBgMrZXADAQAwBQYDK2VwAwIA
            AA==
            -----END CERTIFICATE-----
            """);
  }

  @Test
  void cli_errors_name_the_damaged_file() throws IOException {
    try (var relais = new WarmProgram(folder, Map.of("RELAIS_PASSWORD", "x"), null)) {
      for (String command :
          List.of(
              "pub -t a -n -p 1 --cafile ca.crt",
              "ctl nodes --url https://127.0.0.1:1 --cafile ca.crt")) {
        WarmProgram.Ended ended = relais.run(List.of(command.split(" ")), Duration.ofMinutes(1));

        assertThat(ended.code()).isEqualTo(1);
        assertThat(ended.output()).contains("ca.crt", "damaged").hasLineCount(1);
      }
    }
  }

  @Test
  void a_sink_error_names_the_damaged_file() {
    try (var relais =
        EmbeddedRelais.start(
            "telemetry.sinks.db.type=influxdb",
            "telemetry.sinks.db.url=https://127.0.0.1:1",
            "telemetry.sinks.db.database=plant",
            "telemetry.sinks.db.ca=" + file)) {
      assertThat(Api.ready(relais).send("POST", "/api/v1/sinks/db/test", null).body())
          .contains(file + ": certificate 1 is damaged");
    }
  }
}
