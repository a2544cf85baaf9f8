package io.relais.spi.toolkit;

import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The address, headers and timeout for requests to an HTTP server. Pass it to [Toolkit#http].
///
/// @param url The URL of the server.
/// @param headers The headers to send with every request.
/// @param ca A PEM file with the CA certificates to trust, or null to use the JDK's trust store.
/// @param timeout The time limit for a whole request, from connecting to the end of the response.
public record Endpoint(URI url, List<Header> headers, @Nullable Path ca, Duration timeout) {
  /// An HTTP header that is sent with every request. Its value contains a [Secret], such as a
  /// token, which is read again for each request so that it can be rotated.
  public sealed interface Header {
    /// Returns the confidential part of the header's value.
    Secret secret();
  }

  /// A header whose value is a prefix followed by a secret.
  ///
  /// @param name The name of the header, such as `Authorization`.
  /// @param prefix The start of the value, such as `Bearer` followed by a space. It may be empty.
  /// @param secret The rest of the value. It may contain only printable ASCII characters and tabs.
  public record Plain(String name, String prefix, Secret secret) implements Header {}

  /// An `Authorization` header for HTTP Basic authentication.
  ///
  /// @param username The user name.
  /// @param secret The password.
  public record Basic(String username, Secret secret) implements Header {}

  /// Creates an endpoint with an immutable copy of the headers.
  public Endpoint {
    headers = List.copyOf(headers);
  }

  /// Returns the scheme, host and port of the URL, for display to operators. The user information,
  /// path and query are omitted, because some services expect an API key there.
  public String address() {
    return url.getScheme() + "://" + String.valueOf(url.getRawAuthority()).replaceFirst(".*@", "");
  }

  /// Returns the [#address], which contains no secrets.
  @Override
  public String toString() {
    return address();
  }
}
