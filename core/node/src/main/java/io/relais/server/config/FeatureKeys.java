package io.relais.server.config;

/// A record with the keys of a feature. If a built-in [io.relais.spi.Plugin] lists it, it becomes
/// an optional section of the configuration, which [Configuration#features] has under that name.
public interface FeatureKeys {}
