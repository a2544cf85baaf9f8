package io.relais.broker.settings;

import io.relais.spi.Key;

/// The rate limits for clients. All of these limits apply at the same time.
public record RatesConfiguration(
    @Key("Limits for each client ID.") RateConfiguration client,
    @Key(
            "Limits shared by all clients with the same user name. They do not apply to clients without"
                + " a user name.")
        RateConfiguration user,
    @Key(
            "Limits shared by all clients with the same IPv4 address or IPv6 /64 prefix. Behind a proxy,"
                + " Relais uses the address in the PROXY header.")
        RateConfiguration address,
    @Key(
            "Limits shared by all clients of a listener. The listener's `connection-rate` applies"
                + " earlier, before TLS and CONNECT.")
        RateConfiguration listener) {
  public static final RatesConfiguration OFF =
      new RatesConfiguration(
          RateConfiguration.OFF,
          RateConfiguration.OFF,
          RateConfiguration.OFF,
          RateConfiguration.OFF);

  public boolean isOff() {
    return equals(OFF);
  }
}
