package io.relais.telemetry.rule;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The part of a payload that gives one point, or some fields of one.
///
/// @param time as it is written; null: it has none
/// @param name comes before the names of its values; it can be empty
/// @param values a tree, or a [PlainValue]
public record Reading(
    @Nullable String time, Map<String, String> tags, String name, @Nullable Object values) {}
