package io.relais.api;

import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A plugin of one node.
///
/// @param version from the manifest of its jar; null: that has none
/// @param builtIn whether it is a part of Relais
/// @param file its jar or folder; null: it is on the class path
/// @param failures how often it has thrown an exception, since the node started
/// @param timeouts how often it has not answered in time
/// @param lastError the last of those; null: none
public record Plugin(
    String name,
    @Nullable String version,
    boolean builtIn,
    @Nullable String file,
    List<PluginExtension> extensions,
    long failures,
    long timeouts,
    @Nullable String lastError,
    @Nullable Instant lastErrorAt,
    String node) {}
