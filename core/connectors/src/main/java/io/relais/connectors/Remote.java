package io.relais.connectors;

import io.relais.formats.tls.ClientTls;
import io.relais.spi.toolkit.ConnectionKeys;
import io.relais.telemetry.sink.Secret;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Another server, and how Relais signs in to it.
///
/// @param tls applies if the URL asks for TLS
/// @param timeout how long Relais waits for an answer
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

  /// The same servers, with the first one moved to the end.
  public Remote rotated() {
    List<ServerUrl.Address> addresses = new ArrayList<>(url.addresses());
    Collections.rotate(addresses, -1);
    var other = new ServerUrl(url.scheme(), url.isTls(), List.copyOf(addresses), url.path());
    return new Remote(other, username, password, tls, timeout);
  }

  /// An error for operators, with the address and the innermost reason.
  public IOException failure(Throwable cause) {
    return url.failure(cause);
  }

  /// Makes a text from outside fit for a log.
  public static String oneLine(String text) {
    return text.substring(0, Math.min(text.length(), REASON_CHARS_MAX))
        .replaceAll("[\\p{Cc}\\p{Cs}]", " ");
  }
}
