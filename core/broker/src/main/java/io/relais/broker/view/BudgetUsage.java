package io.relais.broker.view;

/// The bytes that a node uses of its memory budgets.
///
/// @param strangers for clients that have not logged in
/// @param senders for incomplete packets
/// @param messages for messages that wait in memory, or are being written in slices
/// @param windows for tracking messages in flight
/// @param output for packets that sockets have not accepted yet
public record BudgetUsage(long strangers, long senders, long messages, long windows, long output) {}
