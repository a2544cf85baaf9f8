package io.relais.broker.access;

import java.util.function.Consumer;

/// Decides what clients may do. A policy is called on the client's loop, so it must not block
/// there. It either returns its verdict immediately, or returns `LATER` and calls `later` exactly
/// once, from any thread. Until then, the broker does not read from the connection.
public interface Policy {
  enum Verdict {
    ALLOW,
    DENY,
    LATER,
    /// The policy cannot decide now. The client gets no response and is disconnected, so that it
    /// retries.
    FAILED
  }

  /// Called after the login, before the connection creates or takes over a session.
  Verdict mayConnect(Client client, Consumer<Verdict> later);

  Verdict mayPublish(Client client, String topic, int qos, boolean retain, Consumer<Verdict> later);

  /// @param filter the filter without a prefix such as `$share/<group>/`
  Verdict maySubscribe(Client client, String filter, int qos, Consumer<Verdict> later);

  /// Returns the policy for one client. Called once per connection, and again after a
  /// re-authentication.
  default Policy forClient(Client client) {
    return this;
  }

  /// Whether everything is allowed, so that the other methods need not be called.
  default boolean isOpen() {
    return false;
  }

  /// Whether the same request from this client always gets the same verdict, so that verdicts can
  /// be cached.
  default boolean isStable() {
    return false;
  }

  /// Whether [#mayReceive] must be called for each message to a client with this subscription.
  default boolean checksDelivery(Client client, String filter) {
    return false;
  }

  /// Whether a message on this topic may be delivered to the client. Must return immediately, and
  /// may be called from any loop.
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
