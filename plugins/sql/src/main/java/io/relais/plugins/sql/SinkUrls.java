package io.relais.plugins.sql;

import io.relais.formats.Urls;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.Objects;

/// Reads the `url` of an SQL sink, which has only a host and a port.
final class SinkUrls {
  private SinkUrls() {}

  /// @param schemes a regular expression for the accepted schemes
  static void check(String url, String schemes, String example) {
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

  static String host(String url) {
    return Objects.requireNonNull(Urls.host(URI.create(url)));
  }

  static int port(String url, int otherwise) {
    int port = Urls.port(URI.create(url));
    return port < 0 ? otherwise : port;
  }
}
