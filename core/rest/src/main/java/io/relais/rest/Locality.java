package io.relais.rest;

import com.sun.net.httpserver.Headers;
import io.relais.broker.access.Forwarding;
import io.relais.broker.access.Loopback;
import io.relais.rest.http.Exchange;
import org.jspecify.annotations.Nullable;

/// Determines whether a request comes from a program or person on this machine. Requests through a
/// proxy are not local, and neither are requests from websites that reach the loopback address
/// through DNS rebinding.
public final class Locality {

  private Locality() {}

  public static boolean isLocal(Exchange exchange) {
    Headers headers = exchange.getRequestHeaders();
    String host = headers.getFirst("Host");
    return Loopback.isAddress(exchange.getLocalAddress())
        && Loopback.isAddress(exchange.getRemoteAddress())
        && !Forwarding.looksProxied(exchange.isHttp11(), headers.keySet(), host)
        && isSameOrigin(headers.getFirst("Origin"), String.valueOf(host));
  }

  /// Whether a browser sent this request on behalf of another website. Such a website can submit
  /// forms, but cannot read the responses. Programs other than browsers do not send the
  /// `Sec-Fetch-Site` and `Origin` headers.
  static boolean isCrossSite(Exchange exchange) {
    Headers headers = exchange.getRequestHeaders();
    String site = headers.getFirst("Sec-Fetch-Site");
    if (site != null) {
      return !site.equals("same-origin") && !site.equals("none");
    }
    return !isSameOrigin(headers.getFirst("Origin"), String.valueOf(headers.getFirst("Host")));
  }

  /// Whether a browser sent this request from a page of this server.
  public static boolean isFromOwnPage(Exchange exchange) {
    return exchange.getRequestHeaders().containsKey("Origin") && !isCrossSite(exchange);
  }

  /// Whether the `Referer` header names another website. This check is needed because over plain
  /// HTTP, a browser sends neither `Sec-Fetch-Site` nor `Origin` for a link or an image.
  static boolean isReferredByAnotherSite(Exchange exchange) {
    Headers headers = exchange.getRequestHeaders();
    String referer = headers.getFirst("Referer");
    if (referer == null || headers.containsKey("Sec-Fetch-Site")) {
      return false;
    }
    int path = referer.indexOf('/', "https://".length());
    return !isSameOrigin(
        path < 0 ? referer : referer.substring(0, path), String.valueOf(headers.getFirst("Host")));
  }

  private static boolean isSameOrigin(@Nullable String origin, String host) {
    return origin == null
        || origin.equalsIgnoreCase("http://" + host)
        || origin.equalsIgnoreCase("https://" + host);
  }
}
