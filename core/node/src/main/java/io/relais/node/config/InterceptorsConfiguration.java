package io.relais.node.config;

import io.relais.spi.Embedded;
import io.relais.spi.Interceptor;
import java.util.Map;

/// The `interceptors` section.
///
/// @param byName the interceptors, in the order in which they run
public record InterceptorsConfiguration(
    @Embedded(fileOnly = true) Map<String, Interceptor.Settings> byName) {}
