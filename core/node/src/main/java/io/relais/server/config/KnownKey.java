package io.relais.server.config;

import io.relais.spi.SetBy;
import org.jspecify.annotations.Nullable;

/// What can be said of a key without a value.
///
/// @param list the list or named entry that it is or belongs to, which the API sets as a whole;
///   null: none
/// @param type as in `docs/configuration.md`
/// @param unit `bytes` or `seconds`, that of plain numbers; null: it has none
/// @param standard the default as it would be written, or in words; null: there is none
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
