package io.relais.broker.view;

/// A message that was sent to a client and is not fully acknowledged.
///
/// @param sequence its number in the session; in a persistent session, also in the queue
/// @param released at QoS 2: PUBREC has come, and PUBCOMP is missing
public record InFlight(long sequence, int packetId, int qos, boolean released) {}
