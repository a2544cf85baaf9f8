package io.relais.spi;

import java.io.IOException;

/// Decides which clients may connect, publish and subscribe.
///
/// An action is allowed only if Relais's own access rules (its ACL) and all authorizers allow it.
/// Relais checks the access rules first, and stops at the first denial. Each method allows
/// everything unless you override it.
///
/// Relais may repeat a check, for example after the access rules have changed. Relais also calls
/// these methods when an operator asks whether a hypothetical action would be allowed (`relais ctl
/// explain`). A call therefore does not mean that a client has acted. To observe clients, use
/// [Broker#onEvent].
///
/// # Lifecycle
///
/// At startup, each node creates its own authorizer with [Settings#open]. A configuration reload
/// does not replace the authorizer, so changed settings take effect after a restart. At shutdown,
/// Relais calls [#close] after it has disconnected the clients.
///
/// Relais never closes an authorizer that was passed to the builder of an embedded broker.
///
/// # Threads
///
/// Implementations must be thread-safe. Up to 64 calls of each method run concurrently, never on an
/// event loop. A call may block, but Relais reads no further packets from a client while one of its
/// packets waits for a decision. A call must return within `limits.plugin-timeout` (5 seconds by
/// default), which includes any wait for a free thread. Relais interrupts a call that exceeds this
/// limit.
///
/// # Failures
///
/// If a call throws or times out, Relais does not acknowledge the packet, so that the client can
/// try again:
///
/// - A client that is connecting is refused with reason code 0x88 (Server unavailable).
/// - After a SUBSCRIBE, or a PUBLISH with QoS 1 or 2, the client is disconnected with reason code
///   0x89 (Server busy).
/// - A message with QoS 0 is dropped, and the client stays connected.
///
/// This counts as a [plugin failure][Plugin], unless the exception is a [TryLater]. To deny an
/// action, return false instead of throwing.
public interface Authorizer extends AutoCloseable {
  /// The settings of an authorizer, which operators write in the `authorization.NAME` section of
  /// the configuration. `NAME` is the name of the [Extension]. Implement this interface with a
  /// record, and pass the record's class to that `Extension`. These settings cannot be changed
  /// through the REST API.
  interface Settings {
    /// Creates the authorizer. This method may block for up to one minute. If it throws or times
    /// out, the node does not start.
    ///
    /// `relais config check` also calls this method, and then closes the authorizer.
    ///
    /// @return An authorizer that is ready for use.
    /// @throws IOException If the authorizer cannot be created. Operators see the message.
    Authorizer open() throws IOException;
  }

  /// Signals that no decision is possible at the moment, for example because a database is
  /// unreachable. As after any other exception, Relais refuses or disconnects the client, or drops
  /// a QoS 0 message. However, it does not record a [plugin failure][Plugin], so it raises no
  /// `plugin-failing` alarm. An [Authenticator] can throw this exception too.
  final class TryLater extends Exception {
    private static final long serialVersionUID = 1;

    /// Creates the exception, without a stack trace.
    ///
    /// @param reason Why no decision is possible.
    public TryLater(String reason) {
      super(reason, null, false, false);
    }
  }

  /// Decides whether a client may connect. Relais calls this method after the client has logged in,
  /// and again if the access rules or the client's identity change while it is connected.
  ///
  /// @param client The client, with its user name and groups.
  /// @return True to allow the connection. False refuses or disconnects the client with reason code
  ///   0x87 (Not authorized).
  /// @throws Exception If no decision is possible.
  default boolean mayConnect(Client client) throws Exception {
    return true;
  }

  /// Decides whether a client may publish a message. Relais calls this method for each message,
  /// unless [#isStable] lets it reuse a decision, and at CONNECT for the will message.
  ///
  /// A denied message is dropped. At QoS 1 and 2, an MQTT 5 client gets reason code 0x87 (Not
  /// authorized), and an MQTT 3 client gets a normal acknowledgement. If the will is denied, the
  /// client connects without a will.
  ///
  /// @param client The publisher.
  /// @param topic The topic, after any configured topic rewrite rules have been applied. For a
  ///   delayed message, the `$delayed/SECONDS/` prefix is removed.
  /// @param qos The QoS of the message: 0, 1 or 2.
  /// @param retain Whether the message is to be retained.
  /// @return True to allow the message.
  /// @throws Exception If no decision is possible.
  default boolean mayPublish(Client client, String topic, int qos, boolean retain)
      throws Exception {
    return true;
  }

  /// Decides whether a client may subscribe to a topic filter. Relais calls this method for each
  /// filter of a SUBSCRIBE packet, and for each subscription of a resumed session.
  ///
  /// Relais does not check the messages that are delivered through an allowed subscription. Take
  /// care with wildcards: a client that may subscribe to `#` also receives `secret/key`.
  ///
  /// If a subscription of a resumed session is denied, Relais keeps the subscription but delivers
  /// no messages through it, and checks it again every five seconds.
  ///
  /// @param client The subscriber.
  /// @param filter The topic filter, without a prefix such as `$share/GROUP/`.
  /// @param qos The requested QoS: 0, 1 or 2.
  /// @return True to allow the subscription.
  /// @throws Exception If no decision is possible.
  default boolean maySubscribe(Client client, String filter, int qos) throws Exception {
    return true;
  }

  /// Returns whether the same arguments always lead to the same decision while a client is
  /// connected. The default is false. Relais calls this method once, at startup.
  ///
  /// If all authorizers return true, Relais does not call [#mayPublish] again while a client keeps
  /// publishing to the same allowed topic, with the same QoS and retain flag. That is much faster
  /// than a call on another thread for each message.
  default boolean isStable() {
    return false;
  }

  /// Releases the authorizer's resources. Relais waits up to five seconds for this method. The
  /// default implementation does nothing.
  @Override
  default void close() {}
}
