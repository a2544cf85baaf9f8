package io.relais.systemtests.api;

import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static io.relais.systemtests.api.Api.json;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.relais.protocol.ReasonCode;
import io.relais.systemtests.EmbeddedRelais;
import io.relais.testkit.Link;
import io.relais.testkit.MqttSocket;
import io.relais.testkit.WebSocketClient;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Tests MQTT connections that are relayed through the dashboard's port.
class MqttRelayTest {
  private static final String HOST = "localhost:5000";
  private static final String ORIGIN = "Origin: http://" + HOST;

  private static MqttSocket open(EmbeddedRelais relais, Api api, String... headers)
      throws IOException {
    WebSocketClient socket =
        WebSocketClient.handshake(
            Link.tcp(relais.api()),
            HOST,
            "/api/v1/mqtt",
            List.of("mqtt", "bearer." + api.token()),
            List.of(headers));
    assertThat(socket.subprotocol()).isEqualTo("mqtt");
    return relais.closing(new MqttSocket("relayed", socket.asLink(), MQTT_5));
  }

  private static MqttSocket connect(EmbeddedRelais relais, Api api, String... headers)
      throws IOException {
    api.post("/api/v1/users", json("{'username': 'ann', 'password': 'anns password'}")).is(201);
    MqttSocket client = open(relais, api, headers);
    client.connect("page", options -> options.username("ann").password("anns password"));
    return client;
  }

  private static void assertRefused(int status, EmbeddedRelais relais, Api api, String... headers) {
    assertThatThrownBy(() -> open(relais, api, headers))
        .isInstanceOfSatisfying(
            WebSocketClient.HandshakeRefusedException.class,
            e -> assertThat(e.status()).isEqualTo(status));
  }

  private static Api withKey(Api api, String fields) {
    return api.as(api.post("/api/v1/keys", json("{" + fields + "}")).is(201).text("key"));
  }

  @Test
  void messages_flow_both_ways_and_a_lost_connection_ends_the_client() throws IOException {
    try (var relais = EmbeddedRelais.start();
        Api api = Api.ready(relais)) {
      MqttSocket page = connect(relais, api, ORIGIN).subscribe("down", 1);
      MqttSocket device = relais.clients().connected(MQTT_5).subscribe("up", 1);
      String large = "x".repeat(300_000);

      page.publish("up", large, 1);
      device.publish("down", large, 1);

      assertThat(MqttSocket.text(device.receive())).isEqualTo(large);
      assertThat(MqttSocket.text(page.receive())).isEqualTo(large);
      page.cut();
      await()
          .atMost(Duration.ofSeconds(30))
          .until(() -> api.get("/api/v1/clients?filter=page").get("items").isEmpty());
    }
  }

  @Test
  void the_relay_requires_the_operator_role_and_the_dashboard_origin() {
    try (var relais = EmbeddedRelais.start();
        Api api = Api.ready(relais);
        Api stranger = api.as("guess");
        Api viewer = withKey(api, "'name': 'v', 'role': 'viewer'");
        Api scoped =
            withKey(api, "'name': 's', 'role': 'operator', 'scopes': ['subscribe:read']")) {
      assertRefused(401, relais, stranger, ORIGIN);
      assertRefused(403, relais, viewer, ORIGIN);
      assertRefused(403, relais, scoped, ORIGIN);
      assertRefused(403, relais, api);
      assertRefused(403, relais, api, "Origin: http://localhost:5001");
      assertRefused(403, relais, api, "Origin: https://example.com");
      assertThat(api.get("/api/v1/mqtt").is(400).body()).contains("Upgrade");
    }
  }

  @Test
  void a_client_needs_a_user_even_if_the_listener_accepts_anonymous_clients() throws IOException {
    try (var relais = EmbeddedRelais.start("listeners.1.allow-anonymous=true");
        Api api = Api.ready(relais)) {
      open(relais, api, ORIGIN)
          .sendConnect("page", options -> options)
          .expectRefused(ReasonCode.NOT_AUTHORIZED);
    }
  }

  @Test
  void a_relayed_client_never_has_a_loopback_address_and_cannot_spoof_one() throws IOException {
    try (var relais = EmbeddedRelais.start("listeners.1.trusted-proxies=0.0.0.0/0");
        Api api = Api.ready(relais)) {
      connect(relais, api, ORIGIN, "X-Forwarded-For: 127.0.0.1");

      assertThat(api.get("/api/v1/clients/page").is(200).body())
          .contains("\"address\":\"0.0.0.0")
          .doesNotContain("\"address\":\"127.");
    }
  }

  @Test
  void the_listener_applies_its_limits_to_the_address_that_a_trusted_proxy_reports()
      throws IOException {
    try (var relais =
            EmbeddedRelais.start(
                "admin.trusted-proxies=127.0.0.1",
                "listeners.1.name=web",
                "listeners.1.max-connections=1");
        Api api = Api.ready(relais)) {
      connect(relais, api, ORIGIN, "X-Forwarded-For: 203.0.113.7");

      assertThat(api.get("/api/v1/clients/page").body()).contains("203.0.113.7", "\"web\"");
      assertThatThrownBy(() -> open(relais, api, ORIGIN)).isInstanceOf(IOException.class);
    }
  }

  @Test
  void a_listener_that_requires_a_proxy_header_is_not_bypassed() {
    try (var relais =
            EmbeddedRelais.start(
                "listeners.1.proxy-protocol=true", "listeners.1.trusted-proxies=192.0.2.1");
        Api api = Api.ready(relais)) {
      assertRefused(404, relais, api, ORIGIN);
    }
  }

  @Test
  void the_connection_ends_with_the_dashboard_session() throws IOException {
    try (var relais = EmbeddedRelais.start();
        Api api = Api.ready(relais)) {
      MqttSocket page = connect(relais, api, ORIGIN);

      api.delete("/api/v1/session").is(204);

      page.expectClosed(Duration.ofSeconds(30));
    }
  }

  @Test
  void a_listener_confirms_only_the_name_of_its_own_node() throws IOException {
    try (var relais = EmbeddedRelais.start("node.id=n1")) {
      Link right = Link.tcp(relais.webSocket());
      Link wrong = Link.tcp(relais.webSocket());
      relais.closing(right.close());
      relais.closing(wrong.close());
      List<String> offered = List.of("relais-node.n0", "relais-node.n1");

      assertThat(WebSocketClient.handshake(right, HOST, "/mqtt", offered, List.of()).subprotocol())
          .isEqualTo("relais-node.n1");
      assertThatThrownBy(
              () ->
                  WebSocketClient.handshake(wrong, HOST, "/mqtt", offered.subList(0, 1), List.of()))
          .isInstanceOf(WebSocketClient.HandshakeRefusedException.class);
    }
  }
}
