package io.relais.api;

/// A queue that clients read with `$queue/<name>/<filter>`.
///
/// @param messages waiting in the queue. It can include some that a consumer has not acknowledged
///   yet
/// @param consumers connected to any node
/// @param configured whether it is in `queues` of the configuration
public record NamedQueue(
    String name, String filter, int messages, long bytes, int consumers, boolean configured) {}
