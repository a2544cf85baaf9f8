package io.relais.node.loader;

import static org.assertj.core.api.Assertions.assertThat;

import io.relais.broker.settings.Transport;
import io.relais.node.config.ListenerConfiguration;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DerivedDefaultsTest {
  private static Object of(String key, Transport transport, String written) {
    Map<String, Object> others =
        Map.of(
            "bind",
            "127.0.0.1:1",
            "transport",
            transport,
            "proxy-protocol",
            false,
            "connect-timeout",
            Duration.ofSeconds(3));
    return DerivedDefaults.of(ListenerConfiguration.class, key, others, Set.of(written));
  }

  @ParameterizedTest
  @CsvSource({
    "connect-timeout, TCP, bind, PT10S",
    "connect-timeout, TLS, bind, PT15S",
    "handshake-timeout, TLS, bind, PT1M",
    "handshake-timeout, TLS, connect-timeout, PT3S",
    "allow-remote-anonymous, WEBSOCKET, bind, false",
    "allow-remote-anonymous, WEBSOCKET, allow-anonymous, true"
  })
  void what_is_written_keeps_its_whole_meaning(
      String key, Transport transport, String written, String expected) {
    assertThat(of(key, transport, written)).hasToString(expected);
  }
}
