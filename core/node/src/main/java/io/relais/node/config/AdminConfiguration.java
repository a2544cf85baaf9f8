package io.relais.node.config;

import io.relais.broker.settings.HostPort;
import io.relais.runtime.settings.NewKey;
import io.relais.spi.Key;
import io.relais.spi.SetBy;
import io.relais.spi.Violations;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Where the dashboard and the REST API are served.
public record AdminConfiguration(
    @Key(value = "Address of the dashboard and the REST API.", defaultValue = "127.0.0.1:18083")
        HostPort bind,
    @Key(
            value =
                "Initial password of the `admin` account, at least 8 characters. Set it with the"
                    + " environment variable RELAIS_ADMIN_PASSWORD. By default, on loopback you sign in as"
                    + " `admin` with the password `public` and then choose your own; as a service, in the image"
                    + " or on other addresses, the node generates a password and writes it to `admin-password` in the data directory.",
            secret = true)
        @Nullable String password,
    @Key("Certificates. If you set them, the node serves HTTPS only.")
        @Nullable TlsConfiguration tls,
    @Key(
            value =
                "Addresses or networks of reverse proxies whose `X-Forwarded-Host` header is trusted.",
            setBy = SetBy.FILE)
        List<String> trustedProxies,
    @Key(
            value =
                "Origins that may embed the dashboard in a frame through a trusted proxy, like"
                    + " `https://example.com`, or `self` for the proxy's own origin.",
            setBy = SetBy.FILE)
        List<String> frameAncestors,
    @Key(
            value =
                "Whether to read the discovery messages of Home Assistant, Tasmota and Homie. See [discovery.md](discovery.md).",
            defaultValue = "true")
        @NewKey(3)
        boolean discovery,
    @Key(value = "Home Assistant discovery prefix.", defaultValue = "homeassistant") @NewKey(3)
        String discoveryPrefix,
    @Key(
            value =
                "How long a discovered device can be silent before it is considered inactive (a ghost).",
            defaultValue = "7d")
        @NewKey(3)
        Duration ghostAfter,
    @Key(
            value =
                "Single sign-on with OpenID Connect. See [single-sign-on.md](single-sign-on.md).",
            setBy = SetBy.FILE)
        @Nullable OidcConfiguration oidc,
    @Key(
            value =
                "With `tls`, how long browsers must use HTTPS for this host name, on all of its ports"
                    + " (HSTS). `0s` clears the policy in browsers. Up to 730d. Default: no HSTS header is sent.",
            setBy = SetBy.FILE)
        @Nullable Duration hsts) {
  private static final int PASSWORD_MIN = 8;

  public AdminConfiguration {
    Violations violations = new Violations();
    if (hsts != null) {
      violations.range("hsts", hsts, Duration.ZERO, Duration.ofDays(730));
    }
    trustedProxies = List.copyOf(trustedProxies);
    frameAncestors = List.copyOf(frameAncestors);
    violations.require(
        trustedProxies.stream().allMatch(Networks::isNetwork),
        "trusted-proxies",
        "must be addresses or networks like 172.30.32.2 and 10.0.0.0/8");
    violations.require(
        frameAncestors.stream()
            .allMatch(one -> one.matches("self|https?://[A-Za-z0-9.-]+(:\\d+)?")),
        "frame-ancestors",
        "must be self, or origins without a path, like https://example.com");
    violations.require(
        frameAncestors.isEmpty() || !trustedProxies.isEmpty(),
        "frame-ancestors",
        "needs trusted-proxies");
    violations.require(
        discoveryPrefix.matches("[\\w.-]+(/[\\w.-]+)*"),
        "discovery-prefix",
        "must be a topic like homeassistant");
    violations.range("ghost-after", ghostAfter, Duration.ofSeconds(1), Duration.ofDays(3_650));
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
