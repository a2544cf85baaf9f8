package io.relais.api;

import org.jspecify.annotations.Nullable;

/// One setting of a node, with its value, origin and description. Listed by `GET
/// /api/v1/configuration`.
///
/// @param key The name of the setting, such as `limits.queue-messages`, or `listeners.0.bind` for
///   an entry of a list.
/// @param value The value in effect, in the syntax of the configuration file. Secrets are masked.
///   HTTP URLs are shortened because their paths can contain secrets, unless they were set through
///   the API and the caller is an administrator that is not restricted to scopes. Null if the
///   setting has no value.
/// @param pending The value that takes effect after a restart, or `(none)` if the setting will then
///   have no value. Null if a restart would not change the value.
/// @param origin The source of the `pending` value if there is one, and otherwise of `value`:
///   `default`, `api`, `file`, `environment` or `option` (command line).
/// @param where The exact place that `origin` refers to: the file with line and column, the
///   environment variable, the command-line option, or the revision (a numbered change made through
///   the API). Null if `origin` is `default`.
/// @param file The configuration file that sets the value. Null unless `origin` is `file`.
/// @param line The line of the configuration file that sets the value, counted from 1. Null unless
///   `origin` is `file`.
/// @param list The list or named entry that contains the setting, such as `listeners` for
///   `listeners.0.bind`. The API can replace that list or entry only as a whole. Null if the
///   setting belongs to neither.
/// @param type The type as the configuration reference describes it, such as `text`, `number`,
///   `size`, `duration`, `true or false`, `list of text`, or the allowed values separated by
///   commas.
/// @param unit The unit of a value that is written as a plain number: `bytes` or `seconds`. Null if
///   the setting has no unit.
/// @param standard The default value, in the syntax of the configuration file or described in
///   words. Null if there is no default.
/// @param effect When a change takes effect: `now` (immediately), `connect` (for new connections),
///   `listener` (immediately, by restarting the listener) or `restart` (when the node restarts).
/// @param setBy Who may change the setting through the API: `file` (nobody), `administrator`
///   (administrator accounts and API keys without scopes) or `scope` (also API keys with the
///   `configuration:write` scope).
/// @param settable Whether the API can currently change the setting.
/// @param whyNot Why the API cannot change the setting, as the rest of a sentence that begins with
///   the setting's name. Null if the API can change it.
/// @param secret Whether the value is a secret, which is masked as `********`.
/// @param meaning The description of the setting from the configuration reference.
public record ConfigurationKey(
    String key,
    @Nullable String value,
    @Nullable String pending,
    String origin,
    @Nullable String where,
    @Nullable String file,
    @Nullable Integer line,
    @Nullable String list,
    String type,
    @Nullable String unit,
    @Nullable String standard,
    String effect,
    String setBy,
    boolean settable,
    @Nullable String whyNot,
    boolean secret,
    String meaning) {}
