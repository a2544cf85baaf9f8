package io.relais.spi.toolkit;

import io.relais.spi.Key;
import io.relais.spi.SetBy;
import io.relais.spi.Violations;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The standard login and TLS settings for a connection to another server. Include them in a
/// settings record with [io.relais.spi.Embedded], and call [#check] from that record's constructor.
///
/// Your settings record must declare `url`, `username` and `timeout` itself, because their
/// descriptions and defaults differ between servers. The constants of this class are descriptions
/// for use in [Key] annotations.
///
/// @param url The URL of the server.
/// @param username The user name, or null if none is set.
/// @param password The password, or null if none is set. Use [#secret] to read it.
/// @param passwordFile A file that contains the password, or null. It is an alternative to
///   `password`.
/// @param ca A PEM file with the CA certificates to trust, or null to use the JDK's trust store.
/// @param certificate A PEM file with a client certificate, or null to connect without one.
/// @param certificateKey A PEM file with the private key of the client certificate, or null if
///   there is no client certificate.
/// @param insecure Whether a connection to another machine may be unencrypted. The default is
///   false.
/// @param timeout How long to wait for a response, from 100 ms to 5 minutes.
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
  /// The description of the `password-file` setting.
  public static final String PASSWORD_FILE =
      "File that contains the password. Use it instead of `password`.";

  /// The description of the `ca` setting.
  public static final String CA =
      "PEM file with the CA certificates to trust, instead of the JDK's trust store.";

  /// The description of the `certificate` setting.
  public static final String CERTIFICATE = "PEM file with a client certificate.";

  /// The description of the `certificate-key` setting.
  public static final String CERTIFICATE_KEY =
      "PEM file with the private key of the client certificate.";

  /// The description of the `insecure` setting.
  public static final String INSECURE =
      "Allows a connection to another machine without TLS. Anyone on the network path can then read the data.";

  /// A ready-made description of the `timeout` setting. A settings record that embeds
  /// `ConnectionKeys` must declare that setting itself, and can use this string in the setting's
  /// [Key] annotation.
  public static final String TIMEOUT = "How long Relais waits for a response, 100 ms to 5 minutes.";

  /// A ready-made description of the `username` setting. A settings record that embeds
  /// `ConnectionKeys` must declare that setting itself, and can use this string in the setting's
  /// [Key] annotation.
  public static final String USERNAME = "User name for logging in to the server.";

  /// Validates the URL, and runs the checks of [#checkWithoutUrl]. A URL that points to another
  /// machine must use TLS unless `insecure` is set. `ca` and `certificate` require TLS.
  ///
  /// @param violations Receives the errors.
  /// @param parser Parses the URL, usually with [Toolkit#address]. It throws an
  ///   [IllegalArgumentException] if the URL is invalid.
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

  /// Validates all settings except the URL, for records that check the URL themselves. It requires
  /// a valid user name, at most one of `password` and `password-file`, both or neither of
  /// `certificate` and `certificate-key`, and a timeout from 100 ms to 5 minutes.
  ///
  /// @param violations Receives the errors.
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

  /// Adds an error if a password is set without a user name. Call this method in addition to
  /// [#check] if the server does not accept a password alone.
  ///
  /// @param violations Receives the error.
  public void checkUsername(Violations violations) {
    violations.require(
        username != null || !hasPassword(),
        "username",
        "is missing; it is required when a password is set",
        "password");
  }

  /// Returns whether `password` or `password-file` is set.
  public boolean hasPassword() {
    return password != null || passwordFile != null;
  }

  /// Returns the password from `password` or `password-file`. If neither is set, the secret is
  /// empty.
  public Secret secret() {
    return new Secret(password, passwordFile);
  }

  /// Returns a fixed string, so that the password cannot end up in a log.
  @Override
  public String toString() {
    return "ConnectionKeys";
  }
}
