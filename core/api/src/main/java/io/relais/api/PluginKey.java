package io.relais.api;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// A key of an extension.
///
/// @param key without the sections around it
/// @param type as in the reference
/// @param choices its possible values; empty: it is not a choice
/// @param defaultValue null: none
/// @param example a typical value; null: none
/// @param setBy as in [ConfigurationKey]
public record PluginKey(
    String key,
    String type,
    List<String> choices,
    boolean required,
    @Nullable String defaultValue,
    @Nullable String example,
    boolean secret,
    String setBy,
    String meaning) {}
