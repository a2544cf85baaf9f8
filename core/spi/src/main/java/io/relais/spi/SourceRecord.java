package io.relais.spi;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A record that a source has read.
///
/// @param key fills `{key}` in the topic; null: it has none
/// @param headers become user properties, and fill their names in the topic
/// @param payload that of the message
public record SourceRecord(@Nullable String key, Map<String, String> headers, byte[] payload) {}
