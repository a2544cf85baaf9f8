package io.relais.connectors.permissions;

import java.io.IOException;
import java.time.Duration;
import java.util.List;

/// A service that knows which topics clients may use.
///
/// Owner: several threads, which may block.
public interface PermissionSource extends AutoCloseable {
  /// The settings of one source type in `authorization.sources`.
  interface Settings {
    /// Creates the source. Reads files, but does not connect.
    PermissionSource open() throws IOException;

    Duration timeout();
  }

  /// Returns the placeholders on which a response depends. A cached response is reused for all
  /// queries in which they have the same values.
  List<String> dependsOn();

  /// @throws IOException if the request fails. The message is meant for operators
  Permissions fetch(TopicQuestion query) throws IOException;

  @Override
  void close();
}
