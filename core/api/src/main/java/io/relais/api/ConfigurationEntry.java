package io.relais.api;

import tools.jackson.databind.JsonNode;

/// The settings of one bridge, queue, stream, webhook or listener. Part of a
/// [ConfigurationSection], and accepted by `POST /api/v1/configuration/sections/{section}/test`.
///
/// @param name The name of the entry. The `test` endpoint ignores the name if the section is a
///   list, such as `listeners`.
/// @param value The entry's settings as a JSON object, with the same names as in the configuration
///   file. Responses show secrets as `********`. In a request, `********` tells Relais to use the
///   stored secret.
public record ConfigurationEntry(String name, JsonNode value) {}
