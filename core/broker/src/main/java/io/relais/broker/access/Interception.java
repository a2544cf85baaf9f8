package io.relais.broker.access;

import io.relais.protocol.ReasonCode;
import io.relais.storage.Message;
import java.util.function.Consumer;

/// Changes or refuses the messages of clients. It is called on a loop, so it must not wait there.
public interface Interception {
  sealed interface Result {}

  /// @param message has the QoS of the one that was given
  record Passed(Message message) implements Result {}

  /// @param why for operators and the client
  record Refused(ReasonCode reason, String why) implements Result {}

  /// Nothing was decided, so the client must send the message again.
  record Failed(String why) implements Result {}

  /// Whether messages to this topic must go through [#intercept].
  boolean wants(String topic);

  /// @param payloadBytesMax the limit for a changed payload
  /// @param callback is called exactly once, from any thread
  void intercept(Client client, Message message, int payloadBytesMax, Consumer<Result> callback);
}
