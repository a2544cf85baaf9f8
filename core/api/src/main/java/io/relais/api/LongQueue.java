package io.relais.api;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/// One of the largest stored queues. Listed by `GET /api/v1/queues/longest`, largest first.
///
/// @param kind Whose queue it is: that of a persistent `session`, of a `bridge`, of a named `queue`
///   or of a `share` group.
/// @param name The client ID of the session or bridge, or the name of the queue or shared group.
/// @param filter The topic filter of the named queue or shared group. Null for a session or bridge.
/// @param tenant The tenant that the queue belongs to. Null if it belongs to none.
/// @param messages The number of messages in the queue, which is how many its deletion discards.
/// @param bytes The total size of the messages in the queue, in bytes.
/// @param consumers The number of connected clients that read the queue, on all nodes.
/// @param configured Whether the queue is defined in the `queues` section of the configuration.
/// @param oldestSeconds How long the oldest message has waited, in seconds. It counts from when
///   this node found the queue among the longest, so it starts again after a restart.
/// @param fullBytes The estimated size at which the queue is full, in bytes.
/// @param full Whether the queue is full, and so refuses new messages or drops old ones.
/// @param fullAt When the queue will be full at its recent rate of growth, at most ten years from
///   now. Null if the queue is full, or is not growing.
public record LongQueue(
    Kind kind,
    String name,
    @Nullable String filter,
    @Nullable String tenant,
    long messages,
    long bytes,
    int consumers,
    boolean configured,
    long oldestSeconds,
    long fullBytes,
    boolean full,
    @Nullable Instant fullAt) {
  /// The owner of a stored queue.
  public enum Kind {
    @JsonProperty("session")
    SESSION,
    @JsonProperty("bridge")
    BRIDGE,
    @JsonProperty("queue")
    QUEUE,
    @JsonProperty("share")
    SHARE
  }
}
