package io.relais.node.config;

import io.relais.broker.access.Loopback;
import io.relais.formats.Urls;
import java.net.URI;
import java.net.URISyntaxException;
import org.jspecify.annotations.Nullable;

/// Validates URLs to which the node sends requests.
public final class WebAddress {
  private WebAddress() {}

  /// Returns what is wrong with a URL, as a phrase such as "is not a URL like
  /// https://example.com/path", or null if the URL is valid. Plain `http` is allowed only to this
  /// machine, unless `insecure` is set.
  public static @Nullable String problem(String text, boolean insecure) {
    URI url;
    try {
      url = new URI(text);
    } catch (URISyntaxException e) {
      return "is not a URL like https://example.com/path: " + e.getReason();
    }
    String scheme = String.valueOf(url.getScheme());
    String host = Urls.host(url);
    if (!scheme.equals("https") && !scheme.equals("http") || host == null) {
      return "is not a URL like https://example.com/path";
    }
    if (Urls.port(url) == 0 || Urls.port(url) > 65_535) {
      return "has the port %d; it must be 1 to 65535".formatted(Urls.port(url));
    }
    if (Urls.userInfo(url) != null) {
      return "contains a user name or password, which would appear in logs; leave it out";
    }
    if (scheme.equals("http") && !insecure && !Loopback.isHost(host)) {
      return "uses http to another machine, so anyone on the network path can read and change the data; use"
          + " https, or set insecure: true";
    }
    return Urls.problemWithHttps(url);
  }
}
