package io.relais.broker;

/// Kept for compatibility with release 5b12257.
///
/// @deprecated use [io.relais.broker.rate.RateSettings]
@Deprecated
public record RateSettings(
    RateLimits client, RateLimits user, RateLimits address, RateLimits listener) {
  public static final RateSettings OFF =
      new RateSettings(RateLimits.OFF, RateLimits.OFF, RateLimits.OFF, RateLimits.OFF);
}
