package io.relais.features.discovery;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNullElse;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.relais.storage.Message;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The last message of a topic. [SavedMessages] writes this record to the store if the message is
/// not retained.
///
/// @param millis the time of the message, by the store's clock
/// @param earlier earlier messages of the topic, newest first. They are kept because many devices
///   send only some of their values in each message
record LastMessage(
    byte[] payload,
    long millis,
    @Nullable String clientId,
    boolean retained,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) List<LastMessage> earlier) {
  static final int EARLIER_MAX = 32;

  LastMessage {
    earlier = requireNonNullElse(earlier, List.of());
  }

  static LastMessage of(Message message, long millis) {
    return new LastMessage(
        message.payload(), millis, message.publisher(), message.retain(), List.of());
  }

  LastMessage with(List<LastMessage> others) {
    return new LastMessage(payload, millis, clientId, retained, others);
  }

  /// Returns this message with `before`, the topic's previous message, added to its earlier
  /// messages. If there are already [#EARLIER_MAX] earlier messages, `before` is dropped instead of
  /// the oldest one, because the old messages contain the rarely sent values.
  LastMessage after(LastMessage before) {
    if (payload.length == 0 || before.payload.length == 0) {
      return this;
    }
    return with(
        before.earlier.size() == EARLIER_MAX || Arrays.equals(payload, before.payload)
            ? before.earlier
            : before.all());
  }

  /// Returns this message and the earlier messages, newest first.
  List<LastMessage> all() {
    List<LastMessage> all = new ArrayList<>(1 + earlier.size());
    all.add(with(List.of()));
    all.addAll(earlier);
    return all;
  }

  String text() {
    return new String(payload, UTF_8).trim();
  }
}
