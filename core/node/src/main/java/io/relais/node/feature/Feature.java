package io.relais.node.feature;

import io.relais.server.config.Configuration;
import java.io.IOException;
import java.util.List;

/// A running service that the kernel does not know by name. It can also implement the interfaces of
/// [io.relais.node.feature] through which the kernel asks for something. New keys are
/// [io.relais.server.config.FeatureKeys].
public interface Feature extends AutoCloseable {
  /// Prepares a change of the configuration. Nothing changes yet, because another part may refuse.
  ///
  /// @return applies the change, and cannot fail
  /// @throws IOException with the reason to refuse it
  default Runnable reconfigure(Configuration next) throws IOException {
    return () -> {};
  }

  /// Says which of its data a change of the configuration would delete or strand.
  default List<String> dataWarnings(Configuration from, Configuration to) {
    return List.of();
  }

  /// Called while the broker and its store still run.
  @Override
  default void close() {}

  /// Whether it brings messages into the broker. Then its changes come after those of the other
  /// features, so that a new data rule or webhook misses none of them.
  default boolean isSource() {
    return false;
  }
}
