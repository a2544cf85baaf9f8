package io.relais.server.config;

import io.relais.broker.rate.RateSettings;
import io.relais.spi.Key;

/// How fast clients may be. All of these hold beside each other.
public record RatesConfiguration(
    @Key("Limits for each client ID.") RateConfiguration client,
    @Key(
            "Limits for all clients of a user name together. Clients without a user name do not"
                + " count.")
        RateConfiguration user,
    @Key(
            "Limits for all clients of an IPv4 address together, or of the first 64 bits of an IPv6"
                + " address. Behind a proxy, the address in the PROXY header counts.")
        RateConfiguration address,
    @Key(
            "Limits for all clients of a listener together. The `connection-rate` of the listener"
                + " applies earlier, before TLS and CONNECT.")
        RateConfiguration listener) {

  public RateSettings settings() {
    return new RateSettings(client.limits(), user.limits(), address.limits(), listener.limits());
  }
}
