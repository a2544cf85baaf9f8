package io.relais.broker.view;

/// The memory that connections hold for incomplete logins and packets, in bytes.
///
/// @param strangers memory for clients that have not logged in
/// @param senders memory for clients that have sent part of a packet
/// @param buffers memory for all input and output of connections, including `strangers` and
///   `senders`
public record HeldBytes(long strangers, long senders, long buffers) {}
