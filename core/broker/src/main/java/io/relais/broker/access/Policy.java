package io.relais.broker.access;

import java.util.function.Consumer;

/// Decides what clients may do. It is called on the client's loop, so it must not wait there. It
/// answers at once, or returns LATER and calls `later` exactly once, from any thread. Until then,
/// the broker does not read from the connection.
public interface Policy {
  enum Verdict {
    ALLOW,
    DENY,
    LATER,
    /// The policy cannot decide now. The client gets no answer and is disconnected, so that it
    /// tries again.
    FAILED
  }

  /// Called after the login, before the session is claimed.
  Verdict mayConnect(Client client, Consumer<Verdict> later);

  Verdict mayPublish(Client client, String topic, int qos, boolean retain, Consumer<Verdict> later);

  /// @param filter the filter without a prefix such as `$share/<group>/`
  Verdict maySubscribe(Client client, String filter, int qos, Consumer<Verdict> later);

  /// Returns the policy for one client. Called once for each connection, and again after a new
  /// authentication.
  default Policy forClient(Client client) {
    return this;
  }

  /// Whether everything is allowed, so that no other method must be called.
  default boolean isOpen() {
    return false;
  }

  /// Whether the same question always has the same answer for this client, so that answers can be
  /// cached.
  default boolean isStable() {
    return false;
  }

  /// Whether [#mayReceive] must be called for each message to a client with this subscription.
  default boolean checksDelivery(Client client, String filter) {
    return false;
  }

  /// Must answer at once. Any loop may call it.
  default boolean mayReceive(Client client, String topic) {
    return true;
  }

  /// Allows everything.
  Policy OPEN =
      new Policy() {
        @Override
        public boolean isOpen() {
          return true;
        }

        @Override
        public Verdict mayConnect(Client client, Consumer<Verdict> later) {
          return Verdict.ALLOW;
        }

        @Override
        public Verdict mayPublish(
            Client client, String topic, int qos, boolean retain, Consumer<Verdict> later) {
          return Verdict.ALLOW;
        }

        @Override
        public Verdict maySubscribe(
            Client client, String filter, int qos, Consumer<Verdict> later) {
          return Verdict.ALLOW;
        }
      };
}
