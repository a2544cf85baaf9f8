package io.relais.connectors;

import io.relais.formats.tls.ClientTls;
import io.relais.spi.Key;
import io.relais.spi.SetBy;
import io.relais.spi.Violations;
import io.relais.telemetry.sink.Secret;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The keys that say how to reach another server. They mean the same in every section. Each section
/// declares `url`, `username` and `timeout` itself, because their texts and defaults differ.
public record RemoteKeys(
    String url,
    @Nullable String username,
    @Key(value = "Password of the user.", secret = true) @Nullable String password,
    @Key(value = PASSWORD_FILE, mustExist = true, setBy = SetBy.FILE) @Nullable Path passwordFile,
    @Key(value = CA, mustExist = true) @Nullable Path ca,
    @Key(value = CERTIFICATE, mustExist = true, setBy = SetBy.FILE) @Nullable Path certificate,
    @Key(value = CERTIFICATE_KEY, mustExist = true, setBy = SetBy.FILE)
        @Nullable Path certificateKey,
    @Key(value = INSECURE, defaultValue = "false") boolean insecure,
    Duration timeout) {
  public static final String PASSWORD_FILE =
      "File that contains the password. Use it instead of `password`.";
  public static final String CA =
      "PEM file with the authorities to trust, instead of those of the JDK.";
  public static final String CERTIFICATE = "PEM file with a client certificate.";
  public static final String CERTIFICATE_KEY = "PEM file with the key of the client certificate.";
  public static final String INSECURE =
      "Allows a connection to another machine without TLS, although anybody on the way can read the data.";
  public static final String TIMEOUT = "How long Relais waits for an answer, 100 ms to 5 minutes.";
  public static final String LOG_TIMEOUT =
      "How long a node waits for the server before it connects again, 2 seconds to 5 minutes.";
  public static final String USERNAME = "User at the server.";

  public void check(Violations violations, Function<String, ServerUrl> parser) {
    try {
      ServerUrl parsed = parser.apply(url);
      violations.require(
          insecure || !parsed.isExposed(),
          "url",
          "leads to another machine without TLS; use %ss://, or set insecure: true"
              .formatted(parsed.scheme()),
          "insecure");
      violations.require(
          parsed.isTls() || (ca == null && certificate == null),
          "url",
          "does not use TLS, so the certificates would be ignored; use %ss://"
              .formatted(parsed.scheme()),
          "ca");
    } catch (IllegalArgumentException e) {
      violations.add("url", String.valueOf(e.getMessage()));
    }
    checkWithoutUrl(violations);
  }

  public void checkWithoutUrl(Violations violations) {
    violations.text("username", username);
    violations.require(
        password == null || passwordFile == null,
        "password",
        "is set together with password-file; set only one of them",
        "password-file");
    violations.require(
        (certificate == null) == (certificateKey == null),
        "certificate",
        "and certificate-key belong together; set both or neither",
        "certificate-key");
    violations.range("timeout", timeout, Duration.ofMillis(100), Duration.ofMinutes(5));
  }

  public void checkUsername(Violations violations) {
    violations.require(
        username != null || !hasPassword(),
        "username",
        "is missing; a password needs it",
        "password");
  }

  public boolean hasPassword() {
    return password != null || passwordFile != null;
  }

  public Remote remote(Function<String, ServerUrl> parser) {
    return new Remote(
        parser.apply(url),
        username,
        new Secret(password, passwordFile),
        new ClientTls(ca, certificate, certificateKey),
        timeout);
  }

  @Override
  public String toString() {
    return "RemoteKeys";
  }

  /// The same for the server of a cluster's log.
  public void checkForLog(Violations violations, Function<String, ServerUrl> parser) {
    check(violations, parser);
    violations.require(
        timeout.toSeconds() >= 2, "timeout", "is less than 2s, so a quiet log would look broken");
  }
}
