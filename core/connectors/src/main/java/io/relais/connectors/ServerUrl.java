package io.relais.connectors;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.relais.broker.access.Loopback;
import io.relais.spi.toolkit.ServerAddress;
import java.io.IOException;
import java.net.URLDecoder;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The location of a remote server, such as `kafka://one:9092,two:9092` or
/// `amqps://example.com/plant`.
///
/// @param scheme the scheme, without the trailing `s` that selects TLS
/// @param addresses the addresses of interchangeable servers
/// @param path the decoded path, without the leading slash
public record ServerUrl(String scheme, boolean isTls, List<Address> addresses, String path)
    implements ServerAddress {
  private static final Pattern SHAPE = Pattern.compile("([a-z]+)://([^/?#@]+)(?:/([^?#@]*))?");
  private static final Pattern ADDRESS =
      Pattern.compile("([\\w.-]+|\\[[\\p{XDigit}:.]+])(?::(\\d{1,5}))?");

  /// @param host the host name or IP address. An IPv6 address includes its brackets
  public record Address(String host, int port) {
    @Override
    public String toString() {
      return host + ":" + port;
    }
  }

  /// @throws IllegalArgumentException if the URL is invalid. The message says what is wrong, but
  ///   does not quote the URL, which may contain a password
  public static ServerUrl parse(String text, String scheme, int port, int tlsPort) {
    if (text.contains("@")) {
      throw new IllegalArgumentException(
          "contains a user; use the username and password settings instead");
    }
    String expected =
        "must look like %1$s://example.com:%2$s, or %1$ss://example.com:%3$s for TLS"
            .formatted(scheme, port, tlsPort);
    Matcher url = SHAPE.matcher(text);
    if (!url.matches() || !List.of(scheme, scheme + "s").contains(url.group(1))) {
      throw new IllegalArgumentException(expected);
    }
    boolean isTls = !url.group(1).equals(scheme);
    List<Address> addresses = new ArrayList<>();
    for (String hostAndPort : url.group(2).split(",", -1)) {
      Matcher address = ADDRESS.matcher(hostAndPort.strip());
      if (!address.matches()) {
        throw new IllegalArgumentException(expected);
      }
      int defaultPort = isTls ? tlsPort : port;
      int effectivePort =
          address.group(2) == null ? defaultPort : Integer.parseInt(address.group(2));
      if (effectivePort < 1 || effectivePort > 65_535) {
        throw new IllegalArgumentException(
            "has the port %d; it must be 1 to 65535".formatted(effectivePort));
      }
      addresses.add(new Address(address.group(1), effectivePort));
    }
    String path = Objects.requireNonNullElse(url.group(3), "");
    return new ServerUrl(
        scheme, isTls, List.copyOf(addresses), URLDecoder.decode(path.replace("+", "%2B"), UTF_8));
  }

  @Override
  public boolean isExposed() {
    return !isTls && !addresses.stream().allMatch(address -> Loopback.isHost(address.host));
  }

  @Override
  public IOException failure(Throwable cause) {
    String reason = cause.getClass().getSimpleName();
    for (Throwable at = cause; at != null; at = inner(at)) {
      if (at instanceof UnknownHostException) {
        reason = "the host name is unknown";
      } else if (at.getMessage() != null) {
        reason = at.getMessage();
      }
    }
    return new IOException(this + ": " + Remote.oneLine(reason), cause);
  }

  private static @Nullable Throwable inner(Throwable outer) {
    Throwable[] suppressed = outer.getSuppressed();
    return outer.getCause() == null && suppressed.length > 0 ? suppressed[0] : outer.getCause();
  }

  @Override
  public String hosts() {
    return addresses.stream().map(Address::toString).collect(Collectors.joining(","));
  }

  @Override
  public String toString() {
    return scheme + (isTls ? "s" : "") + "://" + hosts() + (path.isEmpty() ? "" : "/" + path);
  }
}
