package io.relais.spi;

import java.io.IOException;

/// Changes or refuses the messages that clients publish.
///
/// An interceptor receives the messages that match its [#filter], after the access rules and
/// authorizers have allowed them. It receives a will message when the client connects. It does not
/// receive messages from the REST API, [Broker#publish], bridges to other brokers, or a [Source].
///
/// Interceptors form a chain, in which each one gets the result of the previous one. Configured
/// interceptors run in order of their names, followed by the interceptors that were passed to the
/// builder of an embedded broker.
///
/// # Lifecycle
///
/// At startup, each node creates its own interceptor with [Settings#open]. In a cluster, a message
/// is intercepted on the node that its publisher is connected to. A configuration reload does not
/// replace the interceptor, so changed settings take effect after a restart. At shutdown, Relais
/// calls [#close] after it has disconnected the clients.
///
/// Relais never closes an interceptor that was passed to the builder of an embedded broker.
///
/// # Threads
///
/// Implementations must be thread-safe. Up to 64 calls run concurrently, never on an event loop,
/// but the messages of one connection arrive one at a time and in order. A call may block, and
/// Relais reads no further packets from that client in the meantime. A call must return within
/// `limits.plugin-timeout` (5 seconds by default), which includes any wait for a free thread.
/// Relais interrupts a call that exceeds this limit, but does not wait for it to return, so that
/// call can overlap with the call for the client's next message.
///
/// # Failures
///
/// To reject a message permanently, throw a [Refusal]. Any other exception, a timeout, or a null or
/// invalid result counts as a [plugin failure][Plugin], and the message is not published:
///
/// - At QoS 1 and 2, Relais does not acknowledge the message. It disconnects the client with reason
///   code 0x89 (Server busy), so that the client sends the message again.
/// - At QoS 0, the message is dropped, and the client stays connected.
/// - For a will message, the client is refused with reason code 0x88 (Server unavailable).
@FunctionalInterface
public interface Interceptor extends AutoCloseable {
  /// The settings of an interceptor, which operators write in the `interceptors.NAME` section of
  /// the configuration. `NAME` is the name of the [Extension]. Implement this interface with a
  /// record, and pass the record's class to that `Extension`. These settings cannot be changed
  /// through the REST API.
  interface Settings {
    /// Creates the interceptor. This method may block for up to one minute. If it throws or times
    /// out, the node does not start.
    ///
    /// `relais config check` also calls this method, and then closes the interceptor.
    ///
    /// @return An interceptor that is ready for use.
    /// @throws IOException If the interceptor cannot be created. Operators see the message.
    Interceptor open() throws IOException;
  }

  /// Thrown by an interceptor to reject a message permanently. Unlike other exceptions, it does not
  /// count as a [plugin failure][Plugin].
  ///
  /// Relais drops the message, and the client stays connected. At QoS 1 and 2, an MQTT 5 client
  /// gets reason code 0x83 (Implementation specific error) with the reason, and an MQTT 3 client
  /// gets a normal acknowledgement. If a will message is refused, the client connects without a
  /// will.
  final class Refusal extends Exception {
    private static final long serialVersionUID = 1;

    /// Creates a refusal, without a stack trace.
    ///
    /// @param reason Why the message is refused. Operators and MQTT 5 clients see this string.
    public Refusal(String reason) {
      super(reason, null, false, false);
    }
  }

  /// Returns the topic filter that selects the messages for this interceptor. The default is `#`,
  /// which does not match topics that start with `$`. Other messages bypass the interceptor and are
  /// not delayed, so keep the filter narrow.
  ///
  /// Relais calls this method once, at startup. If the filter is invalid, the node does not start.
  default String filter() {
    return "#";
  }

  /// Inspects a message, and returns the message to publish in its place.
  ///
  /// Relais ignores a changed QoS, and keeps the original expiry interval if the returned message
  /// has none. It does not check a changed topic against the access rules or `limits.topic-levels`.
  /// The returned message is invalid, and is treated like an unexpected exception, if a changed
  /// topic starts with `$` or contains wildcards or control characters, if the payload exceeds the
  /// size limit, or if the message cannot be encoded as an MQTT packet.
  ///
  /// @param client The publisher.
  /// @param message The message. If it was published to `$delayed/SECONDS/TOPIC`, its topic is just
  ///   `TOPIC`.
  /// @return The same message, or a changed copy.
  /// @throws Refusal To reject the message permanently, so that no subscriber receives it.
  /// @throws Exception If the message cannot be processed at the moment.
  Message intercept(Client client, Message message) throws Exception;

  /// Releases the interceptor's resources. Relais waits up to five seconds for this method. The
  /// default implementation does nothing.
  @Override
  default void close() {}
}
