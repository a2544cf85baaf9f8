package io.relais.api;

import tools.jackson.databind.JsonNode;

/// A bridge, a queue, a stream, a webhook or a listener.
///
/// @param name a test ignores it for the entry of a list
/// @param value its keys, as in the configuration
public record ConfigurationEntry(String name, JsonNode value) {}
