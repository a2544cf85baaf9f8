package io.relais.api;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// One thing that a plugin offers.
///
/// @param kind `sink`, `source`, `authenticator`, `authorizer`, `interceptor`, or `other`
/// @param name its `type`, or the name of its section
/// @param configured whether the configuration uses it; null: it has no such key
public record PluginExtension(
    String kind, String name, String title, @Nullable Boolean configured, List<PluginKey> keys) {}
