package io.relais.systemtests.hostile;

import static io.relais.protocol.ProtocolVersion.MQTT_3_1_1;
import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static io.relais.protocol.ReasonCode.QUOTA_EXCEEDED;
import static io.relais.protocol.ReasonCode.SERVER_UNAVAILABLE;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.broker.count.Counter;
import io.relais.protocol.ProtocolVersion;
import io.relais.protocol.ReasonCode;
import io.relais.systemtests.EmbeddedRelais;
import io.relais.testkit.Clients;
import io.relais.testkit.Connecting;
import io.relais.testkit.MqttSocket;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Checks that the state a node stores for clients is limited, and that clients beyond the limit
/// get an error.
class KeptSessionsTest {
  @RegisterExtension
  private static final EmbeddedRelais relais =
      EmbeddedRelais.start("limits.sessions=2", "limits.store-bytes=1MiB");

  private final Clients clients = relais.clients();

  @Test
  void a_session_beyond_the_limit_is_refused_while_existing_sessions_can_resume() {
    String first = clients.id();
    String second = clients.id();
    clients.open(MQTT_5).connect(first, Connecting::persistent);
    clients.open(MQTT_3_1_1).connect(second, Connecting::persistent);
    long refused = relais.count(Counter.STORE_REFUSED_CONNECTS);

    assertThat(refusal(MQTT_5, Connecting::persistent)).isEqualTo(QUOTA_EXCEEDED);
    assertThat(refusal(MQTT_3_1_1, Connecting::persistent)).isEqualTo(SERVER_UNAVAILABLE);

    assertThat(relais.count(Counter.STORE_REFUSED_CONNECTS)).isEqualTo(refused + 2);
    MqttSocket again = clients.open(MQTT_5);
    assertThat(again.connect(first, Connecting::persistent).sessionPresent()).isTrue();
    clients.open(MQTT_5).connect(clients.id()); // accepted, because it needs no stored session
    again.disconnect();
  }

  @Test
  void wills_count_against_the_store_limit_and_a_connect_whose_will_does_not_fit_is_refused() {
    String will = "x".repeat(65_000);
    UnaryOperator<Connecting> withWill = options -> options.will("gone", will, 1, false);
    for (int i = 0; i < 17; i++) {
      clients.open(MQTT_5).connect(clients.id(), withWill);
    }

    assertThat(refusal(MQTT_5, withWill)).isEqualTo(QUOTA_EXCEEDED);
    clients.open(MQTT_5).connect(clients.id(), options -> options.will("gone", "small", 1, false));
  }

  private @Nullable ReasonCode refusal(
      ProtocolVersion version, UnaryOperator<Connecting> configure) {
    MqttSocket socket = clients.open(version);
    socket.sendConnect(clients.id(), configure);
    return socket.expectRefused(QUOTA_EXCEEDED, SERVER_UNAVAILABLE);
  }
}
