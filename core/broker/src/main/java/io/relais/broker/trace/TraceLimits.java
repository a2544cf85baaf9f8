package io.relais.broker.trace;

/// How many past events a node keeps.
///
/// @param controlPackets the number of important packets of all clients, such as CONNECT and
///   SUBSCRIBE and their responses. The same number of other packets is kept for clients that an
///   operator is tracing. 0 keeps none
/// @param messages the number of traced messages, or 0 to keep none
/// @param messagesPerSecond how many messages are recorded per second
public record TraceLimits(int controlPackets, int messages, int messagesPerSecond) {
  public static final TraceLimits STANDARD = new TraceLimits(4_000, 1_000, 100);
}
