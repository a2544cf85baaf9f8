package io.relais.spi;

import java.io.IOException;

/// Changes or refuses what clients publish, after the access rules have allowed it. It also gets
/// each will, at CONNECT. It does not see messages of the API, of bridges and of sources.
///
/// Several threads call it at once, but the messages of one client come in order. It may wait:
/// meanwhile, Relais reads nothing more from that client. If it throws or takes longer than
/// `limits.plugin-timeout`, the message is not acknowledged, and the client is disconnected so that
/// it sends it again. For a message that will never pass, throw a [Refusal].
@FunctionalInterface
public interface Interceptor extends AutoCloseable {
  /// The keys of `interceptors.NAME`.
  interface Settings {
    /// @throws IOException with a message for the operator. The node does not start then
    Interceptor open() throws IOException;
  }

  /// Refuses a message. This does not count as a failure of the plugin.
  final class Refusal extends Exception {
    private static final long serialVersionUID = 1;

    /// @param reason for operators, and for a client of MQTT 5
    public Refusal(String reason) {
      super(reason, null, false, false);
    }
  }

  /// The topic filter of the messages that it wants. Other messages do not wait for it. Relais
  /// reads this once.
  default String filter() {
    return "#";
  }

  /// @return the message, or another one. The QoS stays that of the client, and the access rules
  ///   are not asked about a new topic
  /// @throws Refusal if nobody must get the message
  Message intercept(Client client, Message message) throws Exception;

  @Override
  default void close() {}
}
