package io.relais.spi.toolkit;

import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// How to reach an HTTP server.
///
/// @param ca the authorities to trust; null: those of the JDK
/// @param timeout for a whole request, from connecting to the end of the answer
public record Endpoint(URI url, List<Header> headers, @Nullable Path ca, Duration timeout) {
  /// A header of each request.
  public sealed interface Header {
    Secret secret();
  }

  /// A header whose value is the prefix followed by the secret.
  public record Plain(String name, String prefix, Secret secret) implements Header {}

  /// Basic authentication.
  public record Basic(String username, Secret secret) implements Header {}

  public Endpoint {
    headers = List.copyOf(headers);
  }

  /// Without user, path and query, where some services expect a key.
  public String address() {
    return url.getScheme() + "://" + String.valueOf(url.getRawAuthority()).replaceFirst(".*@", "");
  }

  @Override
  public String toString() {
    return address();
  }
}
