package io.relais.rules.rule;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The part of a payload that yields one point, or some fields of a point.
///
/// @param time the time as it is written in the payload, or null if the reading has none
/// @param name the prefix for the names of the reading's values; may be empty
/// @param values a tree, or a [PlainValue]
public record Reading(
    @Nullable String time, Map<String, String> tags, String name, @Nullable Object values) {}
