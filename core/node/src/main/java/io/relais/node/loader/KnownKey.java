package io.relais.node.loader;

import io.relais.runtime.settings.Effect;
import io.relais.spi.SetBy;
import org.jspecify.annotations.Nullable;

/// The metadata of a setting, independent of its value.
///
/// @param list the key of the list or user-named section that the setting belongs to, such as
///   `listeners` for `listeners.0.bind`. The API sets such a list or section as a whole. For the
///   list or section itself, this is its own key. Null for all other settings
/// @param type the type, as shown in `docs/configuration.md`
/// @param unit the unit of a plain number, `bytes` or `seconds`; null if there is none
/// @param standard the default, as a value or as a description; null if there is none
/// @param format the first cluster format (version of the data that nodes exchange) that supports
///   the setting, see [NewKey]
public record KnownKey(
    String key,
    @Nullable String list,
    String type,
    @Nullable String unit,
    @Nullable String standard,
    String meaning,
    boolean secret,
    Effect effect,
    SetBy setBy,
    int format) {}
