package io.relais.systemtests.connectors;

import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.relais.api.Json;
import io.relais.broker.count.Counter;
import io.relais.protocol.Packet;
import io.relais.runtime.FakeHttpServer;
import io.relais.runtime.FakeHttpServer.Request;
import io.relais.runtime.FakeHttpServer.Response;
import io.relais.systemtests.EmbeddedRelais;
import io.relais.systemtests.api.Api;
import io.relais.systemtests.cluster.MemoryCluster;
import io.relais.testkit.MqttSocket;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/// Tests permissions that change in a web service while clients are connected.
class HttpPermissionSourceTest {
  private static final String CACHE = "/api/v1/authorization/cache";
  private static final String RULES = "/api/v1/authorization/rules";

  private final Set<String> deniedUsers = ConcurrentHashMap.newKeySet();
  private final List<String> requestedUsers = new CopyOnWriteArrayList<>();

  /// Lets a test delay the fake web service. Each response for a user whose name starts with
  /// `device` consumes one permit.
  private final Semaphore deviceResponses = new Semaphore(1_000);

  @AutoClose
  private final FakeHttpServer service =
      new FakeHttpServer().on("/", this::respond).on("/login", _ -> new Response(204));

  private Response respond(Request request) throws InterruptedException {
    String user = Json.MAPPER.readTree(request.body()).get("username").asString();
    requestedUsers.add(user);
    if (user.startsWith("device")) {
      deviceResponses.acquire();
    }
    return new Response(deniedUsers.contains(user) ? 403 : 204);
  }

  private String[] settings(String cacheTime) {
    return new String[] {
      "authentication.http.url=" + service.url() + "/login",
      "authorization.sources.0.type=http",
      "authorization.sources.0.url=" + service.url(),
      "authorization.sources.0.timeout=1m",
      "authorization.sources.0.cache-time=" + cacheTime
    };
  }

  private static MqttSocket connect(EmbeddedRelais relais, String user) {
    return relais
        .clients()
        .connected(MQTT_5, options -> options.id(user).username(user).persistent());
  }

  private static List<MqttSocket> subscribeDevices(EmbeddedRelais relais) {
    return IntStream.range(0, 70)
        .mapToObj(i -> connect(relais, "device" + i).subscribe("news", 0))
        .toList();
  }

  @Test
  void new_clients_do_not_wait_for_the_recheck_after_the_cache_is_cleared() {
    try (var relais = EmbeddedRelais.start(settings("1h"));
        Api api = Api.ready(relais)) {
      List<MqttSocket> devices = subscribeDevices(relais);
      deviceResponses.drainPermits();

      api.delete(CACHE).is(204);
      await().until(deviceResponses::hasQueuedThreads);

      connect(relais, "ann").publish("news", "during the recheck", 1);
      deviceResponses.release(devices.size());
      await().until(() -> requestedUsers.size() == 2 * devices.size() + 1);
      for (MqttSocket device : devices) {
        assertThat(MqttSocket.text(device.receive())).isEqualTo("during the recheck");
        device.sendPing().expect(Packet.Pingresp.class);
      }
    }
  }

  @Test
  void saving_access_rules_sends_no_requests_to_the_service() {
    try (var relais = EmbeddedRelais.start(settings("0s"));
        Api api = Api.ready(relais)) {
      MqttSocket device = connect(relais, "device").subscribe("news", 0);

      api.put(RULES, Api.json("[{'effect': 'allow', 'action': 'all', 'filter': '#'}]"));
      connect(relais, "ann").publish("news", "x", 1);

      assertThat(device.receive().topic()).isEqualTo("news");
      assertThat(requestedUsers).containsExactly("device", "ann");
    }
  }

  @Test
  void one_user_is_rechecked_on_all_nodes() {
    try (var cluster = new MemoryCluster(1, settings("1h"));
        Api api = Api.ready(cluster.node(0))) {
      EmbeddedRelais other = cluster.node(1);
      connect(other, "ann").subscribe("news", 0);
      MqttSocket bob = connect(other, "bob").subscribe("news", 0);
      deniedUsers.add("ann");

      api.delete(CACHE + "?username=ann").is(204);

      await()
          .until(
              () -> {
                bob.publish("news", "x", 0).receive();
                return other.count(Counter.DROPPED_NOT_AUTHORIZED) > 0;
              });
      assertThat(requestedUsers).containsExactlyInAnyOrder("ann", "ann", "bob", "bob");
      api.delete(CACHE + "?username=").is(400);
    }
  }

  @Test
  void a_new_grant_applies_before_the_cached_denial_expires() {
    try (var relais = EmbeddedRelais.start(settings("1h"))) {
      deniedUsers.add("ann");
      MqttSocket denied = connect(relais, "ann").sendPublish("news", "x", 1, 1);
      assertThat(denied.expect(Packet.Puback.class).reason().isError()).isTrue();

      deniedUsers.clear();

      MqttSocket allowed = connect(relais, "ann").sendPublish("news", "x", 1, 1);
      assertThat(allowed.expect(Packet.Puback.class).reason().isError()).isFalse();
    }
  }

  @Test
  void a_session_that_resumed_while_denied_receives_again_when_the_permission_returns() {
    try (var relais = EmbeddedRelais.start(settings("0s"))) {
      connect(relais, "ann").subscribe("news", 0).disconnect();
      deniedUsers.add("ann");
      MqttSocket ann = connect(relais, "ann");
      MqttSocket bob = connect(relais, "bob").subscribe("news", 0);

      deniedUsers.clear();

      await()
          .until(
              () -> {
                bob.publish("news", "x", 0).receive();
                ann.sendPing();
                return ann.expectPacket() instanceof Packet.Publish;
              });
    }
  }
}
