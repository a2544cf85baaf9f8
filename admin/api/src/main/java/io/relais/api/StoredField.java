package io.relais.api;

import java.util.List;

/// A field in the history.
///
/// @param tags each like `site:lyon`
public record StoredField(String measurement, String field, List<String> tags) {}
