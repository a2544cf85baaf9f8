package io.relais.plugins.sql;

import io.relais.broker.access.Loopback;
import io.relais.formats.Urls;
import io.relais.spi.Sink;
import io.relais.spi.toolkit.Secret;
import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// What the settings records of the SQL sinks have in common. Their `url` has only a host and a
/// port.
interface SqlSinkSettings extends Sink.Settings {
  String url();

  @Nullable String password();

  @Nullable Path passwordFile();

  @Nullable Path ca();

  boolean insecure();

  @Override
  SqlSink open();

  /// @param schemes a regular expression for the accepted schemes
  static void checkUrl(String url, String schemes, String example) {
    URI parsed;
    try {
      parsed = new URI(url);
    } catch (URISyntaxException e) {
      throw new IllegalArgumentException("is not a URL: " + e.getReason(), e);
    }
    if (Urls.port(parsed) == 0 || Urls.port(parsed) > 65_535) {
      throw new IllegalArgumentException(
          "has the port %d; it must be 1 to 65535".formatted(Urls.port(parsed)));
    }
    // Reject URL parameters, because they would reach the driver, which can load classes and read
    // files.
    if (Urls.host(parsed) == null || !url.matches("(" + schemes + ")://[^/?#@%]+/?")) {
      throw new IllegalArgumentException(
          "must look like " + example + "; database, username and password are separate settings");
    }
  }

  default String host() {
    return Objects.requireNonNull(Urls.host(URI.create(url())));
  }

  default String hostAndPort(int defaultPort) {
    int port = Urls.port(URI.create(url()));
    return host() + ":" + (port < 0 ? defaultPort : port);
  }

  default Secret secret() {
    return new Secret(password(), passwordFile());
  }

  /// Whether the server must use TLS and have a certificate for the host.
  default boolean verified() {
    return ca() != null || !(insecure() || Loopback.isHost(host()));
  }

  @Override
  default String test() throws IOException, InterruptedException {
    try (SqlSink sink = open()) {
      return sink.check();
    }
  }
}
