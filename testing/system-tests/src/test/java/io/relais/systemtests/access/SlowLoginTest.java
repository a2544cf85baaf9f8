package io.relais.systemtests.access;

import static io.relais.protocol.ProtocolVersion.MQTT_3_1_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.protocol.Packet;
import io.relais.protocol.ReasonCode;
import io.relais.runtime.FakeHttpServer;
import io.relais.runtime.FakeHttpServer.Response;
import io.relais.systemtests.EmbeddedRelais;
import io.relais.testkit.Link;
import io.relais.testkit.MqttSocket;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class SlowLoginTest {
  @Test
  void the_connect_timeout_does_not_apply_while_a_login_is_pending() throws Exception {
    var loginRequested = new CountDownLatch(1);
    var mayRespond = new CountDownLatch(1);
    FakeHttpServer.Handler login =
        _ -> {
          loginRequested.countDown();
          assertThat(mayRespond.await(20, TimeUnit.SECONDS)).isTrue();
          return new Response(200, "{\"result\":\"allow\"}");
        };
    try (var service = new FakeHttpServer().on("/", login);
        EmbeddedRelais relais =
            EmbeddedRelais.start(
                "listeners.0.connect-timeout=1s",
                "authentication.http.timeout=20s",
                "authentication.http.url=" + service.url());
        MqttSocket waits = new MqttSocket("waits", Link.tcp(relais.tcp()), MQTT_3_1_1)) {
      waits.sendConnect("waits", options -> options.username("bob").password("bobs").keepAlive(1));
      assertThat(loginRequested.await(20, TimeUnit.SECONDS)).isTrue();
      try (MqttSocket silent = new MqttSocket("silent", Link.tcp(relais.tcp()), MQTT_3_1_1)) {
        silent.expectClosed(); // by now, the first client's connect timeout has passed too
      }

      long answeredNanos = System.nanoTime();
      mayRespond.countDown();

      assertThat(waits.expect(Packet.Connack.class).reason()).isEqualTo(ReasonCode.SUCCESS);
      waits.expectClosed(); // closed by the keep-alive timer, which starts at CONNACK
      assertThat(Duration.ofNanos(System.nanoTime() - answeredNanos))
          .isGreaterThanOrEqualTo(Duration.ofMillis(1_500));
    }
  }
}
