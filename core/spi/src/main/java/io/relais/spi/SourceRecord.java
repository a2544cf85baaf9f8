package io.relais.spi;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A record that a [Source] has read, and passes to [Source.Context#publish]. The `to` setting of
/// the source is a template for the topic of the published message, such as `plant/{key}`. Relais
/// rejects a record that has no value for one of the template's placeholders.
///
/// @param key The value of the `{key}` placeholder in the topic, or null if the record has no key.
///   Without a key, a header named `key` fills the placeholder.
/// @param headers The headers of the record. A header named `site`, for example, fills the `{site}`
///   placeholder in the topic. Headers also become MQTT 5 user properties, except those that
///   contain control characters or would exceed a total of 16,384 characters. The headers
///   `mqtt-response-topic` and `mqtt-correlation-data` (in Base64) set those MQTT 5 properties
///   instead.
/// @param payload The payload of the message. The array is not copied, so do not modify it
///   afterwards.
public record SourceRecord(@Nullable String key, Map<String, String> headers, byte[] payload) {}
