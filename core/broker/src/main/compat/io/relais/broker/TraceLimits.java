package io.relais.broker;

/// Kept for compatibility with release 5b12257.
///
/// @deprecated use [io.relais.broker.trace.TraceLimits]
@Deprecated
public record TraceLimits(int controlPackets, int messages, int messagesPerSecond) {
  public static final TraceLimits STANDARD = new TraceLimits(4_000, 1_000, 100);
}
