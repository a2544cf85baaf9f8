package io.relais.api;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// The definition of one setting of a [PluginExtension], or of an entry in a configuration section
/// such as `bridges`.
///
/// @param key The name of the setting, relative to its extension or entry, such as `url` or
///   `tls.key`.
/// @param type The type as the configuration reference shows it, such as `text`, `number`, `size`,
///   `duration`, `path` or `list of text`.
/// @param choices The allowed values. Empty if the setting is not an enumeration.
/// @param required Whether the setting must be set.
/// @param defaultValue The default, as it would be written in the configuration. Null if there is
///   no fixed default.
/// @param example A typical value. Null if there is no example.
/// @param secret Whether the value is a secret, such as a password.
/// @param setBy Who may change the setting: `file` (nobody through the API), `administrator`
///   (administrators and their API keys without scopes) or `scope` (also API keys with the
///   `configuration:write` scope).
/// @param meaning A description of the setting.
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
