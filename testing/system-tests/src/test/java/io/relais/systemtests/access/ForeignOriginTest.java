package io.relais.systemtests.access;

import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static io.relais.systemtests.telemetry.Asking.soon;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.relais.protocol.Packet;
import io.relais.protocol.ReasonCode;
import io.relais.systemtests.EmbeddedRelais;
import io.relais.systemtests.api.Api;
import io.relais.testkit.Connecting;
import io.relais.testkit.Link;
import io.relais.testkit.WebSocketClient;
import java.io.IOException;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests WebSocket clients whose `Origin` the listener does not trust.
class ForeignOriginTest {
  private static final String WEBSITE = "https://evil.example";

  private static Connecting ann(Connecting options) {
    return options.username("ann").password("anns password");
  }

  private static Api addAnn(EmbeddedRelais relais) {
    Api api = Api.ready(relais);
    api.post("/api/v1/users", Api.json("{'username': 'ann', 'password': 'anns password'}")).is(201);
    return api;
  }

  private static ReasonCode connect(
      EmbeddedRelais relais, String origin, UnaryOperator<Connecting> options) throws IOException {
    Link tcp = Link.tcp(relais.webSocket());
    relais.closing(tcp.close());
    Link link =
        WebSocketClient.handshake(
                tcp, "localhost", "/mqtt", List.of("mqtt"), List.of("Origin: " + origin))
            .asLink();
    return relais
        .clients()
        .over(link, MQTT_5)
        .sendConnect(relais.clients().id(), options)
        .expect(Packet.Connack.class)
        .reason();
  }

  @ParameterizedTest
  @ValueSource(strings = {"null", "file://", WEBSITE})
  void only_a_verified_password_admits_a_foreign_origin(String origin) throws IOException {
    try (var relais = EmbeddedRelais.start()) {
      assertThat(connect(relais, "http://localhost:3000", options -> options))
          .isEqualTo(ReasonCode.SUCCESS);
      assertThat(connect(relais, origin, ForeignOriginTest::ann))
          .as("without users, credentials are ignored")
          .isEqualTo(ReasonCode.NOT_AUTHORIZED);
      Api api = addAnn(relais);

      assertThat(connect(relais, origin, options -> options)).isEqualTo(ReasonCode.NOT_AUTHORIZED);
      soon(
          () ->
              assertThat(api.get("/api/v1/devices").body())
                  .contains("its origin '" + origin + "'"));
      assertThat(connect(relais, origin, options -> options.username("ann").password("wrong")))
          .isEqualTo(ReasonCode.BAD_USER_NAME_OR_PASSWORD);
      assertThat(connect(relais, origin, ForeignOriginTest::ann)).isEqualTo(ReasonCode.SUCCESS);
    }
  }

  @Test
  void a_website_cannot_lock_out_the_other_clients_of_its_visitor() throws IOException {
    try (var relais = EmbeddedRelais.start("authentication.wrong-passwords=2")) {
      addAnn(relais);
      for (String guess : List.of("one", "two")) {
        connect(relais, WEBSITE, options -> options.username("ann").password(guess));
      }

      assertThat(connect(relais, WEBSITE, ForeignOriginTest::ann))
          .isEqualTo(ReasonCode.CONNECTION_RATE_EXCEEDED);
      assertThat(connect(relais, "http://localhost", ForeignOriginTest::ann))
          .isEqualTo(ReasonCode.SUCCESS);
      assertThat(connect(relais, "file://", ForeignOriginTest::ann)).isEqualTo(ReasonCode.SUCCESS);
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"mqtt.any-origin-with-password=false", "listeners.1.allowed-origins.0=file://"})
  void a_strict_listener_refuses_the_upgrade_and_names_the_origin(String setting)
      throws IOException {
    try (var relais = EmbeddedRelais.start(setting)) {
      Api api = addAnn(relais);

      assertThatThrownBy(() -> connect(relais, WEBSITE, ForeignOriginTest::ann))
          .isInstanceOf(WebSocketClient.HandshakeRefusedException.class);

      soon(
          () ->
              assertThat(api.get("/api/v1/devices").body())
                  .contains("its origin '" + WEBSITE + "'"));
      if (setting.contains("file://")) {
        assertThat(connect(relais, "file://", ForeignOriginTest::ann))
            .isEqualTo(ReasonCode.SUCCESS);
      }
    }
  }
}
