package io.relais.storage;

/// A message that is waiting to be published at a later time.
///
/// @param dueAtMillis the log time at which the message is published
public record DelayedMessage(long id, long dueAtMillis, Message message) {}
