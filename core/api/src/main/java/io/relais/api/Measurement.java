package io.relais.api;

import java.util.List;

/// What the history has of one rule.
///
/// @param tags the names of the tags
/// @param fields the fields that have numbers
/// @param textFields the fields that have texts. A field can have both
public record Measurement(
    String name, List<String> tags, List<String> fields, List<String> textFields, int series) {}
