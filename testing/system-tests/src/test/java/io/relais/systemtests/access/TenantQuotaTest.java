package io.relais.systemtests.access;

import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.relais.broker.count.Counter;
import io.relais.broker.tenant.Tenant;
import io.relais.protocol.Packet;
import io.relais.protocol.Properties;
import io.relais.protocol.Property;
import io.relais.protocol.ReasonCode;
import io.relais.systemtests.EmbeddedRelais;
import io.relais.testkit.Connecting;
import io.relais.testkit.MqttSocket;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Tries each way in which a tenant's clients can store a message against the tenant's quota.
class TenantQuotaTest {
  private static final int QUOTA_BYTES = 20_000;
  private static final String LARGE = "x".repeat(3_000);

  @AutoClose
  private final EmbeddedRelais relais =
      EmbeddedRelais.startInTenant(
          "tenants.acme.stored-bytes=" + QUOTA_BYTES, "limits.tenant-eviction=true");

  enum Entrance {
    RETAINED,
    DELAYED,
    SPARKPLUG_BIRTH,
    WILL,
    RETAINED_WILL,
    RETAINED_WILL_WITH_DELAY,
    DELAYED_WILL
  }

  @ParameterizedTest
  @EnumSource
  void a_burst_through_any_entrance_fills_the_quota_and_no_more(Entrance entrance) {
    switch (entrance) {
      case RETAINED -> publishAtOnce("t/", true);
      case DELAYED -> publishAtOnce("$delayed/600/t/", false);
      case SPARKPLUG_BIRTH -> publishAtOnce("spBv1.0/g/NBIRTH/", false);
      case WILL -> connectAtOnce("t/", false, 0);
      case RETAINED_WILL -> connectAtOnce("t/", true, 0).forEach(MqttSocket::cut);
      case RETAINED_WILL_WITH_DELAY -> connectAtOnce("t/", true, 600).forEach(MqttSocket::cut);
      case DELAYED_WILL -> connectAtOnce("$delayed/600/t/", false, 0).forEach(MqttSocket::cut);
    }

    await()
        .untilAsserted(
            () ->
                assertThat(List.of(tenant().stored().bytes(), storeBytes()))
                    .allSatisfy(bytes -> assertThat(bytes).isBetween(9_000L, (long) QUOTA_BYTES)));
    assertThat(tenant().count(Tenant.Count.REFUSED_MESSAGES)).isPositive();
  }

  private void publishAtOnce(String prefix, boolean retain) {
    MqttSocket client = relais.clients().connected(MQTT_5);
    client.sendTogether(
        IntStream.rangeClosed(1, 20)
            .mapToObj(
                id ->
                    new Packet.Publish(
                        false, 1, retain, prefix + id, id, Properties.NONE, new byte[3_000]))
            .toArray(Packet[]::new));
    IntStream.range(0, 20).forEach(_ -> client.expect(Packet.Puback.class));
    relais.administration().messages().afterArrived().join();
  }

  private List<MqttSocket> connectAtOnce(String prefix, boolean retain, long delaySeconds) {
    Properties delay = Properties.builder().add(Property.WILL_DELAY_INTERVAL, delaySeconds).build();
    List<MqttSocket> clients =
        IntStream.range(0, 20)
            .mapToObj(
                id ->
                    relais
                        .clients()
                        .open(MQTT_5)
                        .sendConnect(
                            "c" + id,
                            options ->
                                options.persistent().will(prefix + id, LARGE, 1, retain, delay)))
            .toList();
    assertThat(clients.stream().map(client -> client.expect(Packet.Connack.class).reason()))
        .containsOnly(ReasonCode.SUCCESS, ReasonCode.QUOTA_EXCEEDED);
    return clients;
  }

  @Test
  void a_client_of_a_full_tenant_can_replace_its_will_and_a_disconnect_frees_the_space() {
    String will = "x".repeat(QUOTA_BYTES - 500);
    assertThat(connect("lamp", will).reason()).isEqualTo(ReasonCode.SUCCESS);
    assertThat(connect("other", will).properties().string(Property.REASON_STRING))
        .contains("will", "tenants.acme.stored-bytes");

    relais
        .clients()
        .connected(MQTT_5, options -> options.id("lamp").will("status", will, 1, false))
        .disconnect();

    await().until(() -> tenant().stored().bytes() == 0);
    assertThat(connect("other", will).reason()).isEqualTo(ReasonCode.SUCCESS);
  }

  @Test
  void small_wills_never_lock_a_client_out_and_one_that_is_not_stored_is_reported() {
    List<Packet.Connack> connacks =
        IntStream.range(0, 50).mapToObj(id -> connect("c" + id, "x".repeat(800))).toList();

    assertThat(connacks).extracting(Packet.Connack::reason).containsOnly(ReasonCode.SUCCESS);
    assertThat(storeBytes()).isBetween(2L * QUOTA_BYTES - 1_000, 2L * QUOTA_BYTES);
    assertThat(connacks.stream().map(each -> each.properties().string(Property.REASON_STRING)))
        .filteredOn(reason -> reason != null && reason.contains("will is not stored"))
        .isNotEmpty()
        .hasSize((int) relais.count(Counter.DROPPED_TENANT_FULL));
  }

  @Test
  void a_large_will_takes_the_room_of_an_offline_session() {
    relais.clients().connected(MQTT_5, Connecting::persistent).subscribe("t", 1).disconnect();
    await().until(() -> tenant().stored().connectedBesides("") == 0);
    MqttSocket publisher = relais.clients().connected(MQTT_5);
    IntStream.range(0, 6).forEach(_ -> publisher.publish("t", LARGE, 1));

    assertThat(connect("lamp", LARGE).reason()).isEqualTo(ReasonCode.SUCCESS);

    assertThat(storeBytes()).isLessThanOrEqualTo(QUOTA_BYTES);
  }

  private Packet.Connack connect(String clientId, String will) {
    return relais
        .clients()
        .open(MQTT_5)
        .sendConnect(clientId, options -> options.will("status", will, 1, false))
        .expect(Packet.Connack.class);
  }

  private Tenant tenant() {
    return relais.administration().access().tenancy().all().getFirst();
  }

  private long storeBytes() {
    return relais.administration().store().sizes().bytes();
  }
}
