package io.relais.broker.listener;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// The configuration of a listener with pre-shared keys.
///
/// @param file the file with one `identity:key` line per client
/// @param hint the text that tells clients which key to use, or null to send none
/// @param identityAsUsername whether the identity replaces the credentials in CONNECT
public record PskSettings(
    Path file, @Nullable String hint, boolean identityAsUsername, PskEngine engine) {}
