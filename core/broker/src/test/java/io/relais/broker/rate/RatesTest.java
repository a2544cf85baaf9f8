package io.relais.broker.rate;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.broker.access.Client;
import io.relais.broker.access.Grant;
import io.relais.broker.settings.RateConfiguration;
import io.relais.broker.settings.RatesConfiguration;
import io.relais.protocol.Mount;
import io.relais.protocol.ProtocolVersion;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Map;
import org.junit.jupiter.api.Test;

class RatesTest {
  private static final long NOW = 1_000_000;
  private static final Mount ACME = new Mount("acme/");

  private final Rates rates =
      new Rates(
          new RatesConfiguration(
              new RateConfiguration(1, 0, 0, 1),
              RateConfiguration.OFF,
              RateConfiguration.OFF,
              RateConfiguration.OFF),
          1,
          10,
          false);

  RatesTest() {
    rates.setTenants(Map.of(ACME, new RateConfiguration(2, 0, 0, 2)));
  }

  @Test
  void refused_connections_of_one_client_do_not_use_up_the_rate_of_its_tenant() {
    assertThat(rates.exceededAfterLogin(client("looping"), NOW)).isNull();
    for (int i = 0; i < 10; i++) {
      assertThat(rates.exceededAfterLogin(client("looping"), NOW)).isEqualTo("client");
    }

    assertThat(rates.exceededAfterLogin(client("second"), NOW)).isNull();
    assertThat(rates.exceededAfterLogin(client("third"), NOW)).isEqualTo("tenant");
  }

  @Test
  void refused_subscriptions_of_one_client_do_not_use_up_the_rate_of_its_tenant() {
    Throttle looping = throttle("looping");
    assertThat(looping.maySubscribe(NOW)).isTrue();
    for (int i = 0; i < 10; i++) {
      assertThat(looping.maySubscribe(NOW)).isFalse();
    }

    assertThat(throttle("second").maySubscribe(NOW)).isTrue();
    assertThat(throttle("third").maySubscribe(NOW)).isFalse();
  }

  private Throttle throttle(String clientId) {
    return requireNonNull(rates.throttle(client(clientId), 0, NOW));
  }

  private static Client client(String clientId) {
    var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 1);
    return new Client(
        clientId,
        null,
        ProtocolVersion.MQTT_5,
        address,
        null,
        "default",
        true,
        Grant.NONE,
        false,
        null,
        ACME,
        false);
  }
}
