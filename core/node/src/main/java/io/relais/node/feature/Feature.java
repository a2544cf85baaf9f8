package io.relais.node.feature;

import io.relais.node.config.Configuration;
import java.io.IOException;
import java.util.List;

/// An optional service that runs in a node, such as webhooks. The broker's core does not depend on
/// the service's class, and calls it only through this interface and the other interfaces in
/// [io.relais.node.feature] that it implements. To add settings, use
/// [io.relais.node.config.FeatureKeys].
public interface Feature extends AutoCloseable {
  /// Prepares a configuration change. It must not change anything yet, because another part of the
  /// node may reject the change.
  ///
  /// @return an action that applies the change, and cannot fail
  /// @throws IOException with the reason for rejecting the change
  default Runnable reconfigure(Configuration next) throws IOException {
    return () -> {};
  }

  /// Returns warnings about this feature's data that a configuration change would delete or orphan.
  default List<String> dataWarnings(Configuration from, Configuration to) {
    return List.of();
  }

  /// Called while the broker and its store are still running.
  @Override
  default void close() {}

  /// Whether this feature publishes messages into the broker. If so, it is reconfigured after the
  /// other features, so that a new data rule or webhook misses none of its messages.
  default boolean isSource() {
    return false;
  }
}
