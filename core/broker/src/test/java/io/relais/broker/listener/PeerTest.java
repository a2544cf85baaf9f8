package io.relais.broker.listener;

import static org.assertj.core.api.Assertions.assertThat;

import io.relais.broker.settings.Transport;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class PeerTest {
  private static boolean mayBeAnonymous(boolean allowLocal, String client, String socket) {
    var listener =
        new ListenerSettings(
            "lan",
            Transport.TCP,
            "0.0.0.0:1883",
            false,
            allowLocal,
            "",
            1,
            0,
            1,
            Duration.ofSeconds(1),
            false,
            List.of(),
            List.of(),
            null);
    return new Peer(
            new InetSocketAddress(client, 1),
            new InetSocketAddress(socket, 1),
            null,
            listener,
            false)
        .mayBeAnonymous();
  }

  @Test
  void a_client_is_local_only_if_it_and_its_proxy_are_on_loopback() {
    assertThat(mayBeAnonymous(true, "127.0.0.1", "127.0.0.1")).isTrue();
    assertThat(mayBeAnonymous(false, "127.0.0.1", "127.0.0.1")).isFalse();
    assertThat(mayBeAnonymous(true, "192.168.1.5", "192.168.1.5")).isFalse();
    assertThat(mayBeAnonymous(true, "192.168.1.5", "127.0.0.1")).isFalse();
    assertThat(mayBeAnonymous(true, "127.0.0.1", "192.168.1.5")).isFalse();
  }
}
