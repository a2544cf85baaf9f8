package io.relais.api;

import com.fasterxml.jackson.annotation.JsonProperty;

/// How an MQTT payload is represented in JSON. Responses use `text` if the payload is valid UTF-8,
/// and otherwise `base64`.
public enum Encoding {
  /// The payload is a string, which stands for its UTF-8 bytes.
  @JsonProperty("text")
  TEXT,
  /// The payload is a Base64-encoded string.
  @JsonProperty("base64")
  BASE64,
  /// The payload is any JSON value, and is published as its JSON text. Allowed only in a request to
  /// publish a message.
  @JsonProperty("json")
  JSON
}
