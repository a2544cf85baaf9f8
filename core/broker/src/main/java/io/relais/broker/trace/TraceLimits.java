package io.relais.broker.trace;

/// How many past events a node remembers.
///
/// @param controlPackets important packets of all clients, such as CONNECT and SUBSCRIBE, with
///   their answers; the same number of packets of watched clients; 0: none
/// @param messages messages and what happened to them; 0: none
/// @param messagesPerSecond how many messages are recorded each second
public record TraceLimits(int controlPackets, int messages, int messagesPerSecond) {
  public static final TraceLimits STANDARD = new TraceLimits(4_000, 1_000, 100);
}
