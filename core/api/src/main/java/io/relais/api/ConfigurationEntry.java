package io.relais.api;

import tools.jackson.databind.JsonNode;

/// The settings of one bridge, queue, stream, webhook or listener. Part of a
/// [ConfigurationSection], and accepted by `POST /api/v1/configuration/sections/{section}/test`.
///
/// @param name The name of the entry. A test ignores it if the section is a list.
/// @param value The entry's settings as a JSON object, with the same names as in the configuration
///   file. Secrets appear as `********`, which stands for the stored secret in a request.
public record ConfigurationEntry(String name, JsonNode value) {}
