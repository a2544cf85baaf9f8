package io.relais.api;

import java.util.List;
import java.util.Map;

/// The points of a measurement that have the same tags.
public record Series(String measurement, Map<String, String> tags, List<String> fields) {}
