package io.relais.cli.client;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/// A connection to a server, in one protocol version. The client library has a separate interface
/// for each version, and this interface covers what the commands need from both.
///
/// Futures fail with the library's exceptions, which [Explanation] converts into error messages.
/// Received messages are delivered on the event loop, so that a slow terminal applies backpressure
/// to the server instead of filling a queue.
interface Link {
  CompletableFuture<Void> connect();

  /// Completes with the reason code when the message has been written (QoS 0) or acknowledged.
  CompletableFuture<Integer> publish(Message message);

  /// Completes with the SUBACK, even if the server rejects some or all filters.
  CompletableFuture<Subscribed> subscribe(List<String> filters, int qos, boolean retainAsPublished);

  CompletableFuture<Void> unsubscribe(List<String> filters);

  CompletableFuture<Void> disconnect();
}
