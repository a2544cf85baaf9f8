package io.relais.broker.rate;

/// The rate limits for each client, user, address and listener.
///
/// @param client the limits per client ID
/// @param user the limits per user name. They do not apply to clients without a user name
/// @param address the limits per IPv4 address, or per 64-bit prefix of an IPv6 address
/// @param listener the limits per listener
public record RateSettings(
    RateLimits client, RateLimits user, RateLimits address, RateLimits listener) {
  public static final RateSettings OFF =
      new RateSettings(RateLimits.OFF, RateLimits.OFF, RateLimits.OFF, RateLimits.OFF);

  boolean isOff() {
    return client.isOff() && user.isOff() && address.isOff() && listener.isOff();
  }
}
