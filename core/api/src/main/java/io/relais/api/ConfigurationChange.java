package io.relais.api;

import org.jspecify.annotations.Nullable;

/// The old and new value of one setting, in a [ConfigurationResult] or [ConfigurationRevision].
///
/// @param key The name of the setting, such as `limits.queue-messages`.
/// @param before The old value in the syntax of the configuration file. Secrets are masked, and
///   HTTP URLs are shortened because their paths can contain secrets. Null if the setting had no
///   value.
/// @param after The new value in the syntax of the configuration file. Secrets are masked, and HTTP
///   URLs are shortened because their paths can contain secrets. Null if the setting no longer has
///   a value.
/// @param effect When the change takes effect: `now` (immediately), `connect` (for new
///   connections), `listener` (immediately, by restarting the listener) or `restart` (when the node
///   restarts).
public record ConfigurationChange(
    String key, @Nullable String before, @Nullable String after, String effect) {}
