package io.relais.server.config;

import io.relais.spi.Key;
import io.relais.spi.Violations;
import org.jspecify.annotations.Nullable;

/// Where the dashboard and the REST API are served.
public record AdminConfiguration(
    @Key(value = "Address of the dashboard and the REST API.", defaultValue = "127.0.0.1:18083")
        HostPort bind,
    @Key(
            value =
                "First password of the account `admin`, at least 8 characters. Set it with the"
                    + " environment variable RELAIS_ADMIN_PASSWORD. By default, on loopback you"
                    + " sign in as `admin` with the password `public` and then choose your own; on"
                    + " other addresses the node generates a password and writes it to"
                    + " `admin-password` in the data directory.",
            secret = true)
        @Nullable String password,
    @Key("Certificates. If you set them, the node serves HTTPS only.")
        @Nullable TlsConfiguration tls) {
  private static final int PASSWORD_MIN = 8;

  public AdminConfiguration {
    Violations violations = new Violations();
    violations.require(
        password == null || password.length() >= PASSWORD_MIN,
        "password",
        "has fewer than " + PASSWORD_MIN + " characters");
    violations.require(
        tls == null || tls.usernameFrom() == UsernameFrom.NONE,
        "tls.username-from",
        "applies only to MQTT listeners; everybody who uses the API has to sign in",
        "tls");
    violations.throwIfAny();
  }
}
