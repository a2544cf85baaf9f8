package io.relais.api;

import java.util.List;

/// A measurement: all time series that one data rule ([RuleDefinition]) has recorded in the
/// history. Listed by `GET /api/v1/history/measurements`.
///
/// @param name The name of the measurement, which is also the name of its data rule.
/// @param tags The names of the tags.
/// @param fields The names of the fields that have numeric values.
/// @param textFields The names of the fields that have string values. A field with both numbers and
///   strings also appears in `fields`.
/// @param series The number of time series, which is the number of distinct combinations of tag
///   values.
public record Measurement(
    String name, List<String> tags, List<String> fields, List<String> textFields, int series) {}
