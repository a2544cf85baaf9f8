package io.relais.api;

import java.util.List;
import java.util.Map;

/// A time series in the history: the points of a measurement that have the same tags. Listed by
/// `GET /api/v1/history/series`.
///
/// @param measurement The name of the measurement. A measurement holds the points of one data rule
///   ([RuleDefinition]), and has the name of that rule.
/// @param tags The tags that identify the series, by tag name.
/// @param fields The names of the fields that have values in this series.
public record Series(String measurement, Map<String, String> tags, List<String> fields) {}
