package io.relais.spi;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/// A running node, as seen by a plugin or by the application that embeds it. A plugin gets the
/// broker from [Plugin#onStart] or [Client#broker]. Only Relais implements this interface.
///
/// The broker is thread-safe, and can also be called from an [Interceptor], or from a callback that
/// was passed to [#subscribe] or [#onEvent]. Methods that wait for the broker throw an
/// [IllegalStateException] if the thread is interrupted, or if the broker does not respond within
/// 30 seconds. The operation may still complete in both cases. After the node has stopped, all
/// methods throw an `IllegalStateException`.
public interface Broker {
  /// The registration of a listener for messages or events, as returned by [Broker#subscribe] and
  /// [Broker#onEvent]. The listener's *backlog* consists of the messages or events that are waiting
  /// for it in memory.
  ///
  /// # Lifecycle
  ///
  /// The listener is called until you [close][#close] the registration or the node stops. A
  /// configuration reload does not affect it. At shutdown, the listener has five seconds to process
  /// its backlog, and cannot publish during that time. Relais then interrupts it.
  ///
  /// # Threads
  ///
  /// Each listener has a dedicated thread, which makes one call at a time, in order. The listener
  /// may block, and never slows publishers down. If its backlog exceeds an eighth of the heap that
  /// the node may use, Relais drops further messages or events, and counts them in [#dropped].
  ///
  /// # Failures
  ///
  /// If the listener throws, Relais logs the exception and continues with the next message or
  /// event. The call is not repeated.
  interface Listening extends AutoCloseable {
    /// Returns how many messages or events Relais has dropped because the listener was too slow.
    /// This happens when the messages or events that are waiting for the listener exceed an eighth
    /// of the heap that the node may use.
    long dropped();

    /// Unregisters the listener, and discards the messages or events that are still waiting for it.
    /// A call of the listener that has already started runs to completion, but this method does not
    /// wait for it.
    @Override
    void close();
  }

  /// Publishes a message, and blocks until the broker has handled it as its QoS requires. This
  /// includes storing the message if necessary, but not delivering it to subscribers. Access rules
  /// and interceptors do not apply.
  ///
  /// @throws IllegalArgumentException If the topic is invalid or reserved for the broker, a
  ///   property is invalid, or the message exceeds a limit such as `limits.payload-bytes`.
  /// @throws IllegalStateException If the broker refuses the message, for example because its
  ///   message storage is full.
  void publish(Message message);

  /// Publishes a message like [#publish], without waiting for the result. Messages with the same
  /// topic, QoS and retain flag stay in order.
  ///
  /// This method blocks only if earlier messages that the broker has not handled yet take up an
  /// eighth of the heap that the node may use. It then waits up to 30 seconds for room.
  ///
  /// @return A future that completes when the broker has handled the message, or fails with an
  ///   [IllegalStateException] if the broker refuses it. The future never completes on one of the
  ///   broker's network threads.
  /// @throws IllegalArgumentException If the message is invalid or too large.
  /// @throws IllegalStateException If there is still no room after 30 seconds.
  CompletableFuture<Void> publishAsync(Message message);

  /// Sends a message to a single client, if that client has a matching subscription that is not
  /// shared. The message is never retained, and is not recorded for sinks or for later replay.
  ///
  /// At QoS 1 and 2, a persistent session (one that outlives its connection) also gets the message
  /// while its client is offline or connected to another node. In all other cases, the client must
  /// be connected to this node.
  ///
  /// @param clientId The client ID of the recipient.
  /// @param message The message. Its retain flag is ignored.
  /// @return True if the message was sent or queued.
  /// @throws IllegalArgumentException If the message is invalid or too large.
  /// @throws IllegalStateException If the queue of the persistent session is full.
  boolean publishTo(String clientId, Message message);

  /// Registers a listener that receives the retained messages that match a topic filter, and then
  /// each new matching message. In a cluster, this includes messages published on other nodes.
  /// [Listening] describes how the listener is called.
  ///
  /// @param filter An MQTT topic filter. The prefixes `$share`, `$queue`, `$exclusive` and
  ///   `$replay` are not supported.
  /// @param listener Receives the messages.
  /// @return The registration. Close it to unsubscribe.
  /// @throws IllegalArgumentException If the filter is invalid.
  Listening subscribe(String filter, Consumer<Message> listener);

  /// Registers a listener for the events that occur on this node from now on. The events of one
  /// connection arrive in order. [Listening] describes how the listener is called.
  ///
  /// @param listener Receives the events.
  /// @return The registration. Close it to stop receiving events.
  Listening onEvent(Consumer<Event> listener);

  /// Returns the sorted IDs of the clients that are connected to this node.
  List<String> clients();

  /// Looks up a client that is currently connected to this node.
  ///
  /// @return The client, or an empty optional if no client with this ID is connected to this node.
  Optional<Client> client(String clientId);

  /// Disconnects a client from this node, without deleting its session. An MQTT 5 client gets
  /// reason code 0x98 (Administrative action).
  ///
  /// @return True if the client was connected to this node.
  boolean disconnect(String clientId);

  /// Disconnects a client, and deletes its session, including its subscriptions and queued
  /// messages.
  ///
  /// @return True if the client had a session.
  boolean endSession(String clientId);
}
