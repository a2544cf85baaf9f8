package io.relais.storage;

import org.jspecify.annotations.Nullable;

/// Selects the retained messages that match a filter.
///
/// @param after the last topic of the previous page, or null for the first page
public record RetainedQuery(String filter, @Nullable String after) {}
