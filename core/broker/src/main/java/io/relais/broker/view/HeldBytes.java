package io.relais.broker.view;

/// Memory that connections hold for log-ins and packets that are not complete yet.
///
/// @param strangers for clients that have not logged in
/// @param senders for clients that have sent a part of a packet
/// @param buffers for all input and output of connections, including the two above
public record HeldBytes(long strangers, long senders, long buffers) {}
