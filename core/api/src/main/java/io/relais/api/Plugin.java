package io.relais.api;

import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A plugin on one node. Listed by `GET /api/v1/plugins`.
///
/// @param name The name of the plugin.
/// @param version The version from the manifest of the plugin's JAR file, or the Relais version for
///   a built-in plugin. Null if the plugin declares no version.
/// @param builtIn Whether the plugin is part of Relais.
/// @param file The name of the plugin's JAR file or directory. Null if the plugin is on the class
///   path.
/// @param extensions The extensions that the plugin provides.
/// @param failures The number of unexpected exceptions and invalid results from the plugin on this
///   node since the node started.
/// @param timeouts The number of calls on this node that timed out or were rejected because too
///   many calls were waiting, since the node started.
/// @param lastError The message of the most recent exception or timeout. Null if there was none
///   since the node started.
/// @param lastErrorAt When the most recent exception or timeout occurred. Null if there was none
///   since the node started.
/// @param node The node that runs the plugin.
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
