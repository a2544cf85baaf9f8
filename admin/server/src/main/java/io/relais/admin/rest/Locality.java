package io.relais.admin.rest;

import com.sun.net.httpserver.Headers;
import io.relais.admin.http.Exchange;
import io.relais.broker.access.Loopback;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Whether a request comes from a program or person on this machine. This excludes proxies, and
/// websites that reach the loopback address with DNS rebinding.
public final class Locality {
  private static final List<String> PROXY_HEADERS = List.of("Forwarded", "X-Real-IP", "Via");
  private static final String PROXY_PREFIX = "X-forwarded"; // as Headers writes names

  private Locality() {}

  public static boolean isLocal(Exchange exchange) {
    Headers headers = exchange.getRequestHeaders();
    String host = headers.getFirst("Host");
    return exchange.isHttp11() // nginx asks in 1.0 where it is not told otherwise
        && isLoopback(exchange.getLocalAddress())
        && isLoopback(exchange.getRemoteAddress())
        && PROXY_HEADERS.stream().noneMatch(headers::containsKey)
        && headers.keySet().stream().noneMatch(name -> name.startsWith(PROXY_PREFIX))
        && host != null
        && isLocalHost(hostOf("http://" + host))
        && isSameOrigin(headers.getFirst("Origin"), host);
  }

  /// Whether a browser sends this request for another website. Such a website can send forms, but
  /// cannot read the answers. Other programs do not send these headers.
  static boolean isOfAnotherSite(Exchange exchange) {
    Headers headers = exchange.getRequestHeaders();
    String site = headers.getFirst("Sec-Fetch-Site");
    if (site != null) {
      return !site.equals("same-origin") && !site.equals("none");
    }
    return !isSameOrigin(headers.getFirst("Origin"), String.valueOf(headers.getFirst("Host")));
  }

  private static boolean isLoopback(InetSocketAddress address) {
    return Loopback.isAddress(address);
  }

  private static boolean isLocalHost(@Nullable String host) {
    return host != null
        && (host.equalsIgnoreCase("localhost") || host.equals("127.0.0.1") || host.equals("[::1]"));
  }

  private static boolean isSameOrigin(@Nullable String origin, String host) {
    return origin == null
        || origin.equalsIgnoreCase("http://" + host)
        || origin.equalsIgnoreCase("https://" + host);
  }

  private static @Nullable String hostOf(String url) {
    try {
      return new URI(url).getHost();
    } catch (URISyntaxException e) {
      return null; // and so it is not local
    }
  }
}
