package io.relais.spi.toolkit;

import java.io.IOException;

/// Where another server is, like `kafka://a:9092,b:9092` or `amqps://example.com/plant`. Its
/// `toString` is that URL. Only Relais implements this, see [Toolkit#address].
public interface ServerAddress {
  /// Without the `s` that asks for TLS.
  String scheme();

  boolean isTls();

  /// Each like `HOST:PORT`, with commas between them.
  String hosts();

  /// Without the first slash, and decoded.
  String path();

  /// Whether others on the network can read what is sent.
  boolean isExposed();

  /// An error for operators, with this address and the innermost reason.
  IOException failure(Throwable cause);
}
