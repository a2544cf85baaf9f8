package io.relais.broker;

/// Kept for compatibility with release 5b12257.
///
/// @deprecated use [io.relais.broker.rate.RateLimits]
@Deprecated
public record RateLimits(int connections, int messages, long messageBytes, int subscribes) {
  public static final RateLimits OFF = new RateLimits(0, 0, 0, 0);
}
