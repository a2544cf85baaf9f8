package io.relais.formats;

import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Extracts the parts of a URL, even if [URI] does not accept its host name, such as Docker's
/// `mqtt_broker`. For such a name, the JDK reports neither the host nor the port.
public final class Urls {
  private static final Pattern AUTHORITY =
      Pattern.compile("(?:(?<user>.*)@)?(?<host>[\\w.-]+)(?::(?<port>\\d{1,5}))?");

  private Urls() {}

  /// @return the host, or null if there is none. An IPv6 address includes its brackets
  public static @Nullable String host(URI url) {
    return url.getHost() != null ? url.getHost() : part(url, "host");
  }

  /// @return the port, or -1 if there is none
  public static int port(URI url) {
    String port = url.getHost() == null ? part(url, "port") : null;
    return port == null ? url.getPort() : Integer.parseInt(port);
  }

  /// Returns the decoded user name and password, or null if the URL has none.
  public static @Nullable String userInfo(URI url) {
    return url.getHost() != null ? url.getUserInfo() : part(url, "user");
  }

  /// Returns `HOST` or `HOST:PORT`.
  public static String hostAndPort(URI url) {
    return host(url) + (port(url) < 0 ? "" : ":" + port(url));
  }

  private static @Nullable String part(URI url, String name) {
    Matcher parts = AUTHORITY.matcher(Objects.requireNonNullElse(url.getAuthority(), ""));
    return parts.matches() ? parts.group(name) : null;
  }

  /// Returns why an HTTPS URL cannot be used, even with [#forHttpClient], or null if it can. The
  /// reason lacks a subject, which the caller adds: "has a host name that …".
  public static @Nullable String problemWithHttps(URI url) {
    return url.getHost() == null && "https".equals(url.getScheme())
        ? "has a host name that Java does not accept for https; use a name without _, or the address"
        : null;
  }

  /// Returns a URL that the JDK's HTTP client accepts. If the client would reject the host name,
  /// the name is replaced by its IP address, which blocks on a DNS lookup.
  public static URI forHttpClient(URI url) throws UnknownHostException {
    if (url.getHost() != null) {
      return url;
    }
    InetAddress address = InetAddress.getByName(Objects.requireNonNull(host(url)));
    String literal = address.getHostAddress();
    return URI.create(
        url.getScheme()
            + "://"
            + (address instanceof Inet6Address ? "[" + literal + "]" : literal)
            + (port(url) < 0 ? "" : ":" + port(url))
            + url.getRawPath()
            + (url.getRawQuery() == null ? "" : "?" + url.getRawQuery()));
  }
}
