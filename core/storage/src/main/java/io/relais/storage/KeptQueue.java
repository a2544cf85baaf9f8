package io.relais.storage;

import io.relais.protocol.SubscriptionFilter;

/// The queue of a `$queue` filter, for operators.
///
/// @param messages does not include those that have moved into the queues of sessions
public record KeptQueue(SubscriptionFilter filter, int messages, long bytes) {}
