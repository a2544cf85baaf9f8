package io.relais.broker.access;

import io.relais.protocol.ReasonCode;
import io.relais.storage.Message;
import java.util.function.Consumer;

/// Changes or refuses the messages of clients. Called on a loop, so it must not block there.
public interface Interception {
  sealed interface Result {}

  /// @param message the message to publish, with the same QoS as the original
  record Passed(Message message) implements Result {}

  /// @param why the explanation for operators and the client
  record Refused(ReasonCode reason, String why) implements Result {}

  /// The interceptor could neither pass nor refuse the message, so the client must send it again.
  record Failed(String why) implements Result {}

  /// Whether messages on this topic must go through [#intercept].
  boolean wants(String topic);

  /// @param payloadBytesMax the maximum size of a changed payload
  /// @param callback receives the result exactly once, from any thread
  void intercept(Client client, Message message, int payloadBytesMax, Consumer<Result> callback);
}
