package io.relais.broker.rate;

/// The rate limits for each client, user, address and listener.
///
/// @param client for each client ID
/// @param user for each user name. Clients without one are not limited together
/// @param address for each IPv4 address, or for the first 64 bits of an IPv6 address
/// @param listener for each listener
public record RateSettings(
    RateLimits client, RateLimits user, RateLimits address, RateLimits listener) {
  public static final RateSettings OFF =
      new RateSettings(RateLimits.OFF, RateLimits.OFF, RateLimits.OFF, RateLimits.OFF);

  boolean isOff() {
    return client.isOff() && user.isOff() && address.isOff() && listener.isOff();
  }
}
