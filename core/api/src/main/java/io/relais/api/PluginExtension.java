package io.relais.api;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// An extension that a [Plugin] provides, such as a type of sink or an authenticator.
///
/// @param kind The kind of extension: `sink`, `source`, `authenticator`, `authorizer`,
///   `interceptor` or `other`.
/// @param name The name that selects the extension in the configuration: the value of a `type`
///   setting, or the name of a section.
/// @param title The display name.
/// @param configured Whether the node's configuration uses the extension. Null if `kind` is
///   `other`.
/// @param keys The extension's settings.
public record PluginExtension(
    String kind, String name, String title, @Nullable Boolean configured, List<PluginKey> keys) {}
