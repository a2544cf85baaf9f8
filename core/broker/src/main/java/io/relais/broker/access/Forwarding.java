package io.relais.broker.access;

import java.net.InetAddress;
import java.util.Collection;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Detects proxies, and finds the client's address, from the headers of an HTTP request. MQTT and
/// the API share these rules.
public final class Forwarding {
  /// Matches the names of headers that proxies add, such as `X-Forwarded-For`, `X-Real-IP`,
  /// `CF-Connecting-IP` and `X-Envoy-External-Address`.
  private static final Pattern PROXY_HEADER =
      Pattern.compile(
          "via|.*forwarded.*|.*(real|client|connecting|remote|originating|viewer)-?(ip(v6)?|addr(ess)?)|x-(envoy|nginx)-.*|cdn-loop",
          Pattern.CASE_INSENSITIVE);

  private static final Pattern FOR = Pattern.compile("(?i)(?:^|;)\\s*for=([^;]*)");
  private static final int HOPS_MAX = 32;

  private Forwarding() {}

  /// Whether a request that arrives over loopback appears to come through a proxy.
  ///
  /// @param isHttp11 whether the request uses HTTP/1.1. Any other version counts as proxied,
  ///   because nginx forwards requests as HTTP 1.0 by default
  /// @param host the `Host` header. A host other than this machine counts as proxied, which also
  ///   catches a website that reaches loopback through DNS rebinding
  public static boolean looksProxied(
      boolean isHttp11, Collection<String> headerNames, @Nullable String host) {
    return !isHttp11
        || host == null
        || !isThisMachine(host)
        || headerNames.stream().anyMatch(PROXY_HEADER.asMatchPredicate());
  }

  private static boolean isThisMachine(String host) {
    String name = withoutPort(host);
    InetAddress address = Loopback.literal(name);
    return Loopback.isHost(name) || address != null && address.isAnyLocalAddress();
  }

  private static String withoutPort(String text) {
    int colon = text.lastIndexOf(':');
    return colon > text.lastIndexOf(']') ? text.substring(0, colon) : text;
  }

  /// Returns the client's address from the forwarding headers: the last address in the list that is
  /// not a trusted proxy. Earlier addresses in the list are ignored, because the client can forge
  /// them.
  ///
  /// @param header returns the lines of the header with a given name
  /// @return null if the headers contain no address
  public static @Nullable InetAddress client(
      Function<String, List<String>> header, Predicate<InetAddress> isTrusted) {
    List<String> lines =
        Stream.of("X-Forwarded-For", "X-Real-IP", "Forwarded")
            .map(header)
            .filter(values -> !values.isEmpty())
            .findFirst()
            .orElse(List.of());
    List<String> hops =
        Stream.of(String.join(",", lines).split(",", -1))
            .filter(hop -> !hop.isBlank())
            .toList()
            .reversed();
    InetAddress client = null;
    for (String hop : hops.subList(0, Math.min(HOPS_MAX, hops.size()))) {
      InetAddress address = address(hop);
      if (address == null) {
        break;
      }
      client = address;
      if (!isTrusted.test(address)) {
        break;
      }
    }
    return client;
  }

  /// Parses `192.0.2.1:4711` or `[2001:db8::1]:4711`, with or without the port, and the `for="…"`
  /// syntax of RFC 7239. A zone such as `%eth0` names an interface of the proxy, and is ignored.
  private static @Nullable InetAddress address(String hop) {
    Matcher named = FOR.matcher(hop);
    String text = (named.find() ? named.group(1) : hop).replaceAll("\"|%[\\w.-]+", "").strip();
    InetAddress whole = Loopback.literal(text);
    return whole != null ? whole : Loopback.literal(withoutPort(text));
  }
}
