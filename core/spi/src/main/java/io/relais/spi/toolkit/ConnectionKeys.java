package io.relais.spi.toolkit;

import io.relais.spi.Key;
import io.relais.spi.SetBy;
import io.relais.spi.Violations;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The keys that say how to reach another server, for [io.relais.spi.Embedded]. The settings
/// declare `url`, `username` and `timeout` themselves, because their texts and defaults differ. The
/// constants are texts for [Key].
public record ConnectionKeys(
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
      "PEM file with the CA certificates to trust, instead of the JDK's trust store.";
  public static final String CERTIFICATE = "PEM file with a client certificate.";
  public static final String CERTIFICATE_KEY =
      "PEM file with the private key of the client certificate.";
  public static final String INSECURE =
      "Allows a connection to another machine without TLS. Anyone on the network path can then read the data.";
  public static final String TIMEOUT = "How long Relais waits for a response, 100 ms to 5 minutes.";

  public static final String USERNAME = "User name for logging in to the server.";

  /// Checks all keys. Another machine needs TLS or `insecure`.
  ///
  /// @param parser see [Toolkit#address]
  public void check(Violations violations, Function<String, ServerAddress> parser) {
    try {
      ServerAddress parsed = parser.apply(url);
      violations.require(
          insecure || !parsed.isExposed(),
          "url",
          "points to another machine without TLS; use %ss://, or set insecure: true"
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

  /// For settings that check the URL themselves.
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

  /// For servers that take no password without a user.
  public void checkUsername(Violations violations) {
    violations.require(
        username != null || !hasPassword(),
        "username",
        "is missing; it is required when a password is set",
        "password");
  }

  public boolean hasPassword() {
    return password != null || passwordFile != null;
  }

  /// The password, from whichever key has it.
  public Secret secret() {
    return new Secret(password, passwordFile);
  }

  @Override
  public String toString() {
    return "ConnectionKeys";
  }
}
