package io.relais.connectors;

import io.relais.formats.tls.ClientTls;
import io.relais.spi.toolkit.ConnectionKeys;
import io.relais.spi.toolkit.Secret;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// A remote server, and the credentials with which Relais logs in to it.
///
/// @param tls the TLS settings, which apply if the URL specifies TLS
/// @param timeout how long Relais waits for a response
public record Remote(
    ServerUrl url, @Nullable String username, Secret password, ClientTls tls, Duration timeout) {
  private static final int REASON_CHARS_MAX = 300;

  public static Remote of(ConnectionKeys keys, Function<String, ServerUrl> parser) {
    return new Remote(
        parser.apply(keys.url()),
        keys.username(),
        new Secret(keys.password(), keys.passwordFile()),
        new ClientTls(keys.ca(), keys.certificate(), keys.certificateKey()),
        keys.timeout());
  }

  public int timeoutMillis() {
    return Math.toIntExact(timeout.toMillis());
  }

  /// Returns a copy in which the first address is moved to the end.
  public Remote rotated() {
    List<ServerUrl.Address> addresses = new ArrayList<>(url.addresses());
    Collections.rotate(addresses, -1);
    var other = new ServerUrl(url.scheme(), url.isTls(), List.copyOf(addresses), url.path());
    return new Remote(other, username, password, tls, timeout);
  }

  /// Returns an exception for operators, whose message has the address and the root cause.
  public IOException failure(Throwable cause) {
    return url.failure(cause);
  }

  /// Makes an untrusted string safe for logging, by truncating it and replacing control characters.
  public static String oneLine(String text) {
    return text.substring(0, Math.min(text.length(), REASON_CHARS_MAX))
        .replaceAll("[\\p{Cc}\\p{Cs}]", " ");
  }
}
