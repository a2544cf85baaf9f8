package io.relais.broker.view;

/// How much of each memory budget a node uses, in bytes.
///
/// @param strangers memory for clients that have not logged in
/// @param senders memory for incomplete packets
/// @param messages memory for messages that are waiting, and for large payloads that are being sent
/// @param windows memory for tracking messages in flight
/// @param output memory for packets that sockets have not accepted yet
public record BudgetUsage(long strangers, long senders, long messages, long windows, long output) {}
