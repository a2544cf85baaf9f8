package io.relais.features.discovery;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.relais.storage.Message;
import org.jspecify.annotations.Nullable;

/// The last message of a topic. Those that are not retained are stored in this form.
///
/// @param millis log time
record Heard(byte[] payload, long millis, @Nullable String clientId, boolean retained) {
  static Heard of(Message message, long millis) {
    return new Heard(message.payload(), millis, message.publisher(), message.retain());
  }

  String text() {
    return new String(payload, UTF_8).trim();
  }
}
