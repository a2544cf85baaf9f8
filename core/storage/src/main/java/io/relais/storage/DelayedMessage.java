package io.relais.storage;

/// A message that is waiting to be published at a later time.
///
/// @param dueAtMillis when the message is published, on the store's clock
public record DelayedMessage(long id, long dueAtMillis, Message message) {}
