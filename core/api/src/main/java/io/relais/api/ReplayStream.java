package io.relais.api;

/// A stream of recorded messages that clients replay by subscribing to `$replay/<from>/<filter>`.
/// Listed by `GET /api/v1/streams`.
///
/// @param name The name of the stream.
/// @param filter The topic filter that selects the messages to record.
/// @param messages The number of stored messages.
/// @param bytes The total size of the stored messages, in bytes.
/// @param firstOffset The offset (sequence number in the stream) of the oldest stored message.
/// @param nextOffset The offset (sequence number in the stream) that the next message will get.
/// @param consumers The number of replay subscriptions of connected clients, on all nodes.
public record ReplayStream(
    String name,
    String filter,
    long messages,
    long bytes,
    long firstOffset,
    long nextOffset,
    int consumers) {}
