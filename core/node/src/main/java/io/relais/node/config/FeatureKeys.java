package io.relais.node.config;

/// Marks a record that holds the settings of a feature. If a built-in [io.relais.spi.Plugin] lists
/// the record, it becomes an optional section of the configuration, and is available under the
/// section's name in [Configuration#features].
public interface FeatureKeys {}
