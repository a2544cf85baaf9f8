package io.relais.broker.rate;

/// The limits for one second; 0: unlimited. After a quiet second, the whole amount may come at
/// once.
///
/// @param connections CONNECT packets
/// @param messages PUBLISH packets
/// @param messageBytes total size of PUBLISH packets
/// @param subscribes filters in SUBSCRIBE packets
public record RateLimits(int connections, int messages, long messageBytes, int subscribes) {
  public static final RateLimits OFF = new RateLimits(0, 0, 0, 0);

  boolean isOff() {
    return connections == 0 && messages == 0 && messageBytes == 0 && subscribes == 0;
  }
}
