package io.relais.api;

import java.util.List;

/// Likely mistakes in the configuration of a node. Returned by `GET
/// /api/v1/configuration/warnings`.
///
/// @param warnings The warnings, worded as `relais config check` prints them. Empty if there are
///   none.
public record ConfigurationWarnings(List<String> warnings) {}
