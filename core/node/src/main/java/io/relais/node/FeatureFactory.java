package io.relais.node;

import io.relais.node.context.FeatureContext;
import io.relais.node.feature.Feature;
import io.relais.server.config.Configuration;
import java.io.IOException;
import java.util.Map;

/// Makes a [Feature] for each node. A node finds it with [java.util.ServiceLoader].
public interface FeatureFactory<F extends Feature> {
  /// Called before anything can publish.
  ///
  /// @throws IOException with the key or file that causes the problem
  F start(FeatureContext context) throws IOException;

  /// How to read the files that its keys name, by key, so that a configuration can be checked
  /// without a start.
  default Map<String, FileCheck.Reading> files(Configuration configuration) {
    return Map.of();
  }
}
