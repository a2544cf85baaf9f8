package io.relais.node.config;

import io.relais.spi.Key;
import io.relais.spi.Violations;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The proxy for the HTTP requests of a node.
public record ProxyConfiguration(
    @Key(
            "Address of the proxy, like `http://proxy.example.com:3128`. `environment` follows `HTTPS_PROXY`, `HTTP_PROXY` and `NO_PROXY`.")
        String url,
    @Key(
            "Domains, addresses and networks that bypass the proxy, like `example.com` or `10.0.0.0/8`."
                + " Loopback addresses always bypass it.")
        List<String> noProxy) {
  public static final String ENVIRONMENT = "environment";

  public ProxyConfiguration {
    noProxy = List.copyOf(noProxy);
    var violations = new Violations();
    if (!url.equals(ENVIRONMENT)) {
      violations.parses("url", () -> address(url));
    }
    violations.throwIfAny();
  }

  /// Parses the URL of a proxy.
  ///
  /// @throws IllegalArgumentException if the URL is invalid. The message is a phrase to append to
  ///   the setting's name, such as "must be a URL with a port", and never contains a password from
  ///   the URL
  public static InetSocketAddress address(String url) {
    if (url.contains("@")) {
      throw new IllegalArgumentException(
          "has a user name, but Relais cannot log in to a proxy; configure the proxy to accept this"
              + " machine's address");
    }
    Matcher parts =
        Pattern.compile("(?:http://)?([\\w.-]+|\\[[\\p{XDigit}:.]+]):(\\d{1,5})/?")
            .matcher(url.strip());
    if (!parts.matches() || Integer.parseInt(parts.group(2)) > 65_535) {
      throw new IllegalArgumentException(
          "must be a URL with a port, like http://proxy.example.com:3128");
    }
    return InetSocketAddress.createUnresolved(parts.group(1), Integer.parseInt(parts.group(2)));
  }
}
