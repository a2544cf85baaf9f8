package io.relais.storage;

import io.relais.protocol.SubscriptionFilter;

/// The queue of a `$queue` filter, as shown to operators.
///
/// @param messages the number of messages, excluding those that have moved into the queues of
///   sessions
public record KeptQueue(SubscriptionFilter filter, int messages, long bytes) {}
