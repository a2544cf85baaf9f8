package io.relais.api;

/// A work queue that clients consume by subscribing to `$queue/<name>/<filter>`. Listed by `GET
/// /api/v1/queues`.
///
/// @param name The name of the queue. A queue is identified by its name and filter together.
/// @param filter The topic filter that selects the queue's messages.
/// @param messages The number of messages in the queue. It can include messages that a consumer has
///   not acknowledged yet.
/// @param bytes The total size of the messages in the queue, in bytes.
/// @param consumers The number of connected consumers, on all nodes.
/// @param configured Whether the queue is defined in the `queues` section of the configuration.
public record NamedQueue(
    String name, String filter, int messages, long bytes, int consumers, boolean configured) {
  /// A connected client that consumes a queue. Listed by `GET /api/v1/queues/{name}/consumers`.
  ///
  /// @param clientId The client ID.
  /// @param node The node that the client is connected to.
  public record Consumer(String clientId, String node) {}
}
