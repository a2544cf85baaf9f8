package io.relais.systemtests.clients;

import io.relais.runtime.CertificateAuthority;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import javax.security.auth.x500.X500Principal;

/// The PEM files of a newly generated CA, and of a server certificate and key for the loopback
/// address.
public record Certificates(Path authority, Path certificate, Path key) {
  /// Generates the files in `directory`.
  public static Certificates make(Path directory) {
    Path folder = directory.toAbsolutePath();
    var files =
        new Certificates(
            folder.resolve("ca.crt"), folder.resolve("server.crt"), folder.resolve("server.key"));
    var ca = new CertificateAuthority("Relais test authority");
    var server =
        ca.issue(
            new X500Principal("CN=localhost"),
            CertificateAuthority.keyPair("EC"),
            Instant.now().minus(1, ChronoUnit.HOURS),
            Instant.now().plus(2, ChronoUnit.DAYS),
            "DNS:localhost",
            "IP:127.0.0.1",
            "IP:::1");
    try {
      Files.createDirectories(folder);
      ca.write(files.authority);
      server.write(files.certificate, files.key);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return files;
  }
}
