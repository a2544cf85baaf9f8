package io.relais.api;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// An extension that a [Plugin] provides, such as an authenticator or a type of sink (a destination
/// for recorded data).
///
/// @param kind The kind of extension: `sink` (writes data to an external system), `source`
///   (publishes data from an external system), `authenticator`, `authorizer`, `interceptor`
///   (changes or refuses published messages) or `other`.
/// @param name The name that selects the extension in the configuration: the value of a `type`
///   setting, or the name of a section.
/// @param title The display name.
/// @param configured Whether the node's configuration uses the extension. Null if `kind` is
///   `other`.
/// @param keys The extension's settings.
public record PluginExtension(
    String kind, String name, String title, @Nullable Boolean configured, List<PluginKey> keys) {}
