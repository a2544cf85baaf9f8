package io.relais.connectors.permissions;

import java.io.IOException;
import java.time.Duration;
import java.util.List;

/// A service that knows which topics clients may use.
///
/// Owner: several threads that may wait.
public interface PermissionSource extends AutoCloseable {
  /// The keys of one type in `authorization.sources`.
  interface Settings {
    /// Reads files, but does not connect.
    PermissionSource open() throws IOException;

    Duration timeout();
  }

  /// The placeholders on which an answer depends. It is used again where they have the same values.
  List<String> dependsOn();

  /// @throws IOException with a sentence for the operator
  Permissions fetch(TopicQuestion query) throws IOException;

  @Override
  void close();
}
