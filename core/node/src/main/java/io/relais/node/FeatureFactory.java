package io.relais.node;

import io.relais.node.config.Configuration;
import io.relais.node.context.FeatureContext;
import io.relais.node.feature.Feature;
import java.io.IOException;
import java.util.Map;

/// Creates a [Feature] for each node. A node finds its factories with [java.util.ServiceLoader].
public interface FeatureFactory<F extends Feature> {
  /// Starts the feature. Called before any message can be published.
  ///
  /// @throws IOException with a message that names the setting or file at fault
  F start(FeatureContext context) throws IOException;

  /// Returns a check for each of the feature's settings that refers to files, keyed by setting.
  /// This allows a configuration to be validated without starting a node.
  default Map<String, FileCheck.Reading> files(Configuration configuration) {
    return Map.of();
  }
}
