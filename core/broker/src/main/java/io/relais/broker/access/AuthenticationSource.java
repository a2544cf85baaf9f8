package io.relais.broker.access;

import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Knows clients, for example from a password file or an HTTP service. It is called on a loop, so
/// it must not wait there. It must answer exactly once, at once or later, from any thread.
public interface AuthenticationSource {
  /// The name in the configuration and in logs.
  String name();

  /// Whether it knows any users. If no source does, credentials are ignored. Any thread.
  default boolean isConfigured() {
    return true;
  }

  /// Why it cannot check clients at the moment, for an alarm. Null if it can. Any thread.
  default @Nullable String problem() {
    return null;
  }

  /// Every source implements this method, or else the next one.
  ///
  /// @param password null: none
  default void authenticate(
      Client client, @Nullable String username, byte @Nullable [] password, Reply reply) {
    Consumer<Answer> answer = reply;
    authenticate(client, username, password, answer);
  }

  /// What sources implement that were written for release 5b12257. Callers use the method above.
  default void authenticate(
      Client client,
      @Nullable String username,
      byte @Nullable [] password,
      Consumer<Answer> answer) {
    answer.accept(
        new Answer.Refuse(
            io.relais.protocol.ReasonCode.SERVER_UNAVAILABLE,
            "the source '" + name() + "' does not implement authenticate"));
  }

  /// This source did not know the client, and the others have refused it. If the refusal is too
  /// fast, attackers can find out which users exist. So a source can wait here as long as a real
  /// check takes.
  ///
  /// @param refusal the answer for the client
  default void onRefusedByOthers(
      Client client,
      @Nullable String username,
      byte @Nullable [] password,
      Answer refusal,
      Reply reply) {
    reply.accept(refusal);
  }

  /// Whether it accepted this client and no longer knows its user. Any thread.
  default boolean hasRemoved(Client client) {
    return false;
  }

  /// Starts an exchange of AUTH packets, for a login or for a new authentication.
  ///
  /// @param method the Authentication Method of MQTT 5.0 [section 4.12]
  /// @param client has a user name if its certificate or an earlier login has decided who it is. A
  ///   source should then accept no other user
  /// @return null if this source does not support the method
  default @Nullable Exchange begin(String method, Client client) {
    return null;
  }

  /// An exchange with a client.
  interface Exchange {
    /// @param data the Authentication Data in the client's packet; null: none
    void step(byte @Nullable [] data, Consumer<Step> next);
  }

  /// The result of a step.
  sealed interface Step {
    /// As [Answer#NO_ROOM].
    Step NO_ROOM = new Refuse(Answer.NO_ROOM.reason(), Answer.NO_ROOM.why());

    /// The client must send more. It gets AUTH 0x18.
    record Continue(byte[] data) implements Step {}

    /// @param data for CONNACK, or for the last AUTH if the client was already connected
    record Accept(@Nullable String username, Grant grant, byte @Nullable [] data) implements Step {
      public Accept(@Nullable String username, byte @Nullable [] data) {
        this(username, Grant.NONE, data);
      }
    }

    record Refuse(io.relais.protocol.ReasonCode reason, String why) implements Step {}
  }
}
