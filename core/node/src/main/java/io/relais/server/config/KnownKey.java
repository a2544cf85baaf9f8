package io.relais.server.config;

import io.relais.spi.SetBy;
import org.jspecify.annotations.Nullable;

/// The metadata of a setting, independent of its value.
///
/// @param list the list or named entry that the setting is or belongs to, which the API sets as a
///   whole; null if there is none
/// @param type the type, as shown in `docs/configuration.md`
/// @param unit the unit of a plain number, `bytes` or `seconds`; null if there is none
/// @param standard the default, as a value or as a description; null if there is none
/// @param format see [NewKey]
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
