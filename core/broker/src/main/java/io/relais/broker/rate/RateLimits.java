package io.relais.broker.rate;

/// Rate limits per second. A value of 0 means no limit. Each limit is a token bucket, so after an
/// idle second, a whole second's quota may be used in one burst.
///
/// @param connections the number of CONNECT packets
/// @param messages the number of PUBLISH packets
/// @param messageBytes the total size of PUBLISH packets
/// @param subscribes the number of filters in SUBSCRIBE packets
public record RateLimits(int connections, int messages, long messageBytes, int subscribes) {
  public static final RateLimits OFF = new RateLimits(0, 0, 0, 0);

  boolean isOff() {
    return connections == 0 && messages == 0 && messageBytes == 0 && subscribes == 0;
  }
}
