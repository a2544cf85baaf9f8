package io.relais.api;

import java.util.Map;
import tools.jackson.databind.JsonNode;

/// A request to change settings atomically: either all changes are applied, or none. Accepted by
/// `PATCH /api/v1/configuration`.
///
/// @param changes The new values by setting name, with at least one entry. A value is a string,
///   number, boolean, object or array. A list, such as `listeners`, or a named entry, such as one
///   bridge, is replaced as a whole. A null value removes what was set through the API, and
///   `********` keeps a stored secret.
public record ConfigurationPatch(Map<String, JsonNode> changes) {}
