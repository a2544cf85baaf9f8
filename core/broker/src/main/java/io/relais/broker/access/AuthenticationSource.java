package io.relais.broker.access;

import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Authenticates clients, for example with a password file or an HTTP service. A source is called
/// on a loop, so it must not block there. It must respond exactly once, either immediately or later
/// from any thread.
public interface AuthenticationSource {
  /// The name in the configuration and in logs.
  String name();

  /// Whether the source knows any users. If no source does, credentials are ignored. May be called
  /// from any thread.
  default boolean isConfigured() {
    return true;
  }

  /// Whether a login can come with its own access rules, see [Grant#rules()]. May be called from
  /// any thread.
  default boolean mayBringRules() {
    return false;
  }

  /// Returns why the source cannot check clients at the moment, for an alarm, or null if the source
  /// works. May be called from any thread.
  default @Nullable String problem() {
    return null;
  }

  /// Authenticates a client.
  ///
  /// @param password the password, or null if the client sent none
  void authenticate(
      Client client, @Nullable String username, byte @Nullable [] password, Reply reply);

  /// Called when this source did not know the client and the later sources have refused the client.
  /// An implementation can delay `reply` for as long as its own password check would take, because
  /// a faster refusal would show attackers that the user does not exist.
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

  /// Whether this source accepted the client and no longer knows the client's user. May be called
  /// from any thread.
  default boolean hasRemoved(Client client) {
    return false;
  }

  /// Starts an exchange of AUTH packets, for a login or a re-authentication.
  ///
  /// @param method the Authentication Method of MQTT 5.0 [section 4.12]
  /// @param client the client. It has a user name if its certificate or an earlier login has
  ///   established its identity. A source should then accept no other user
  /// @return null if this source does not support the method
  default @Nullable Exchange begin(String method, Client client) {
    return null;
  }

  /// An exchange of AUTH packets with a client.
  interface Exchange {
    /// @param data the Authentication Data in the client's packet, or null if there is none
    void step(byte @Nullable [] data, Consumer<Step> next);
  }

  /// The result of one step in an exchange of AUTH packets: continue, accept or refuse.
  sealed interface Step {
    /// Refuses an AUTH exchange without checking the client's data, because too many logins are
    /// waiting. The equivalent of [Answer#NO_ROOM].
    Step NO_ROOM = new Refuse(Answer.NO_ROOM.reason(), Answer.NO_ROOM.why());

    /// The client must send more data. The broker sends it AUTH 0x18.
    record Continue(byte[] data) implements Step {}

    /// @param data the Authentication Data for CONNACK, or for the last AUTH if the client was
    ///   already connected
    record Accept(@Nullable String username, Grant grant, byte @Nullable [] data) implements Step {
      public Accept(@Nullable String username, byte @Nullable [] data) {
        this(username, Grant.NONE, data);
      }
    }

    record Refuse(io.relais.protocol.ReasonCode reason, String why) implements Step {}
  }
}
