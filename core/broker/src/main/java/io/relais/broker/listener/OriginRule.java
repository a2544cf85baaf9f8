package io.relais.broker.listener;

import io.relais.broker.access.Loopback;
import io.relais.formats.Urls;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Decides which websites may open a WebSocket. Browsers do not restrict WebSockets to the same
/// origin. They only report the website in the `Origin` header. Without this check, any website
/// could connect to the broker through the browser of a visitor in the broker's network.
///
/// The check accepts requests without an origin (they do not come from a browser), the listener's
/// own origin, loopback, and the configured origins. The listener's own origin is taken from the
/// `Host` header. A website could point its own name at 127.0.0.1 (DNS rebinding), and its origin
/// would then match the `Host` header. So if both ends of the connection are on loopback, the
/// `Host` header must name loopback too.
///
/// Owner: immutable.
final class OriginRule {
  /// Scheme, host and port of a website. The host is in lower case.
  private record Page(String scheme, String host, int port) {}

  /// What a page that was opened as a file sends, and some libraries for microcontrollers.
  private static final Set<String> OF_FILES = Set.of("null", "file://");

  private final List<String> allowed;
  private final boolean any;
  private final Set<Page> pages;

  /// The allowed origins with a wildcard host, such as `http://*:18083`. The wildcard stands for
  /// the host in the request's `Host` header, so only the scheme and port are set.
  private final Set<Page> portsOfSameHost;

  private OriginRule(
      List<String> allowed, boolean any, Set<Page> pages, Set<Page> portsOfSameHost) {
    this.allowed = allowed;
    this.any = any;
    this.pages = pages;
    this.portsOfSameHost = portsOfSameHost;
  }

  static OriginRule of(List<String> allowed) {
    boolean any = false;
    Set<Page> pages = new HashSet<>();
    Set<Page> portsOfSameHost = new HashSet<>();
    for (String text : allowed) {
      if (text.equals("*") || OF_FILES.contains(text)) {
        any |= text.equals("*");
        continue;
      }
      int star = text.indexOf("://*:");
      Page page = page(star < 0 ? text : text.replace("://*:", "://any:"));
      if (page == null) {
        throw new IllegalArgumentException(
            "allowed origin '"
                + text
                + "' must be of the form https://host or https://host:port, or *");
      }
      if (star < 0) {
        pages.add(page);
      } else {
        portsOfSameHost.add(new Page(page.scheme, "", page.port));
      }
    }
    return new OriginRule(
        List.copyOf(allowed), any, Set.copyOf(pages), Set.copyOf(portsOfSameHost));
  }

  /// Whether the operator has listed origins. A node adds one for its dashboard by itself.
  boolean isConfigured() {
    return allowed.size() > Math.min(1, portsOfSameHost.size());
  }

  /// @param origin the `Origin` header, or null if it is missing
  /// @param host the `Host` header
  /// @param confined whether both ends of the connection are on loopback
  boolean allows(@Nullable String origin, @Nullable String host, boolean confined) {
    if (origin == null || any) {
      return true;
    }
    Page page = page(origin);
    if (page == null) {
      return OF_FILES.contains(origin) && allowed.contains(origin);
    }
    if (Loopback.isHost(page.host) || pages.contains(page)) {
      return true;
    }
    Page requested = host == null ? null : page(page.scheme + "://" + host);
    if (requested == null || !requested.host.equals(page.host)) {
      return false;
    }
    if (confined && !Loopback.isHost(requested.host)) {
      return false;
    }
    return requested.port == page.port
        || portsOfSameHost.contains(new Page(page.scheme, "", page.port));
  }

  private static @Nullable Page page(String text) {
    URI uri;
    try {
      uri = new URI(text);
    } catch (URISyntaxException e) {
      return null;
    }
    String scheme = uri.getScheme();
    String host = Urls.host(uri);
    boolean bare =
        (uri.getRawPath() == null || uri.getRawPath().isEmpty())
            && uri.getRawQuery() == null
            && uri.getRawFragment() == null
            && Urls.userInfo(uri) == null;
    if (scheme == null || host == null || !bare) {
      return null;
    }
    scheme = scheme.toLowerCase(Locale.ROOT);
    int port = Urls.port(uri);
    if (port < 0) {
      port = scheme.equals("https") ? 443 : 80;
    }
    return new Page(scheme, host.toLowerCase(Locale.ROOT), port);
  }
}
