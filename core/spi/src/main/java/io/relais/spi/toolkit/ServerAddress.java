package io.relais.spi.toolkit;

import java.io.IOException;

/// The parsed URL of another server, such as `kafka://a:9092,b:9092` or
/// `amqps://example.com/plant`. Its `toString` method returns the URL, with explicit ports.
///
/// Get an instance from [Toolkit#address]. Instances are immutable. Only Relais implements this
/// interface.
public interface ServerAddress {
  /// Returns the scheme without the trailing `s` that selects TLS, such as `amqp` for `amqps`.
  String scheme();

  /// Returns whether the URL selects TLS.
  boolean isTls();

  /// Returns the servers as a comma-separated list of `HOST:PORT`. An IPv6 address is enclosed in
  /// square brackets.
  String hosts();

  /// Returns the percent-decoded path without its leading slash, or an empty string if the URL has
  /// no path.
  String path();

  /// Returns whether others on the network can read the traffic. This is the case if the URL does
  /// not select TLS, and at least one host is not a loopback host.
  boolean isExposed();

  /// Wraps a failure in an exception for operators. Its message contains this address and the
  /// message of the root cause.
  ///
  /// @param cause The exception from the client library.
  /// @return The exception for the caller to throw.
  IOException failure(Throwable cause);
}
