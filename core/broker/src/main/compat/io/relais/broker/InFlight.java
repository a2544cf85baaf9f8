package io.relais.broker;

/// Kept for compatibility with release 5b12257.
///
/// @deprecated use [io.relais.broker.view.InFlight]
@Deprecated
public record InFlight(long sequence, int packetId, int qos, boolean released) {}
