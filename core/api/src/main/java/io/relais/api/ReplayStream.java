package io.relais.api;

/// A stream that clients read with `$replay/<from>/<filter>`.
///
/// @param firstOffset of the oldest stored message
/// @param nextOffset the offset that the next message will get
/// @param consumers the replays of connected clients
public record ReplayStream(
    String name,
    String filter,
    long messages,
    long bytes,
    long firstOffset,
    long nextOffset,
    int consumers) {}
